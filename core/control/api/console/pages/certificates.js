// The certificates that the open cluster uses on this host.

import { $, badge, code, nowrapCell, show, table } from "../shared/elements.js";
import { localTime } from "../shared/format.js";
import { state } from "../shared/state.js";

function certificateRow({ name, state: validity, expires, file }) {
  return [name, badge(validity.replaceAll("_", " "), validity === "valid" ? "good" : "bad"), nowrapCell(localTime(Date.parse(expires))), code(file)];
}

export function showCertificates() {
  show($("certificates"), table(["Certificate", "State", "Expires", "File"], state.status.certificates.map(certificateRow)));
}
