{{- /*
The password of root, and the files that `sixfoldctl init --prepare` would write. The format of a token is described in
docs/internals/formats/host-links.md. Like the volumes, the Secret outlasts upgrades and `helm uninstall`.
*/ -}}
{{- if not .Values.existingSecret }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "sixfold.labels" . }}
  annotations: {helm.sh/resource-policy: keep}
data:
{{- with (lookup "v1" "Secret" .Release.Namespace .Release.Name).data }}
  {{- toYaml . | nindent 2 }}
{{- else }}
  {{- $ca := genCAWithKey "Sixfold cluster" 10950 (genPrivateKey "ecdsa") }}
  {{- $fingerprint := regexReplaceAll "-----[A-Z ]+-----|\\s" $ca.Cert "" | b64dec | sha256sum }}
  {{- $issuer := printf "%s-0 %s-0.%s:7410" .Release.Name .Release.Name (include "sixfold.domain" .) }}
  root-password: {{ .Values.rootPassword | default (randAlphaNum 24) | toString | b64enc }}
  ca.pem: {{ b64enc $ca.Cert }}
  ca.key: {{ b64enc $ca.Key }}
  {{- range $i := list 1 2 }}
  {{- $fields := printf "%s-%d %s %s %s" $.Release.Name $i $issuer $fingerprint (randAlphaNum 32) }}
  {{ $.Release.Name }}-{{ $i }}.token: {{ b64enc $fields | replace "+" "-" | replace "/" "_" | trimAll "=" | print "sixfold-join-1." | b64enc }}
  {{- end }}
{{- end }}
{{- end }}
