"""A small MySQL client for the text protocol and the binary protocol. PyMySQL performs the login.

Sending and receiving are separate calls, so that two servers can work at the same time. Rows of the text protocol are
not decoded. Rows of the binary protocol are converted to that format, so that the width of an integer does not matter.
"""
import dataclasses
import re
import struct

import pymysql
from pymysql.constants import CLIENT, COMMAND, CR, FIELD_TYPE, FLAG, SERVER_STATUS

TIMEOUT_S = 60
OK, NULL, LOCAL_INFILE, EOF, ERROR = 0x00, 0xFB, 0xFB, 0xFE, 0xFF
UNSIGNED_PARAMETER = 0x8000
LENGTH_BYTES = {0xFC: 2, 0xFD: 3, 0xFE: 8}
NUMBER_FORMATS = {FIELD_TYPE.TINY: "b", FIELD_TYPE.SHORT: "h", FIELD_TYPE.YEAR: "h", FIELD_TYPE.INT24: "i", FIELD_TYPE.LONG: "i",
                  FIELD_TYPE.LONGLONG: "q", FIELD_TYPE.FLOAT: "f", FIELD_TYPE.DOUBLE: "d"}


@dataclasses.dataclass
class Result:
    error: int = 0
    message: str = ""
    affected_rows: int = 0
    insert_id: int = 0
    rows: list = dataclasses.field(default_factory=list)

    def __str__(self):
        if self.error:
            return f"error {self.error}: {self.message}"
        if self.rows:
            return " ".join(f"({', '.join(map(display, split_row(row)))})" for row in self.rows)
        return f"no rows, {self.affected_rows} affected, insert id {self.insert_id}"


def display(value):
    return "NULL" if value is None else repr(value.decode(errors="backslashreplace"))


def read_length(packet, position):
    """Returns the length-encoded integer at `position`, and the position after it."""
    size = LENGTH_BYTES.get(packet[position])
    if not size:
        return packet[position], position + 1
    return int.from_bytes(packet[position + 1:position + 1 + size], "little"), position + 1 + size


def with_length(data):
    return (bytes([len(data)]) if len(data) < NULL else b"\xfd" + len(data).to_bytes(3, "little")) + data


def split_row(row):
    """Returns the values of a row of the text protocol, with None for NULL."""
    values, position = [], 0
    while position < len(row):
        if row[position] == NULL:
            values.append(None)
            position += 1
        else:
            length, position = read_length(row, position)
            values.append(row[position:position + length])
            position += length
    return values


def first_value(row):
    """Returns the first value of a row of the text protocol, which must be short, or None for NULL."""
    return None if row[0] == NULL else row[1:1 + row[0]]


def encode_parameter(literal):
    """Returns the type and the bytes of the parameter that corresponds to a SQL literal."""
    if literal == "NULL":
        return FIELD_TYPE.NULL, b""
    if literal[0] == "'":
        return FIELD_TYPE.VAR_STRING, with_length(literal[1:-1].replace("\\n", "\n").replace("\\t", "\t").encode())
    if literal[0] == "x":
        return FIELD_TYPE.BLOB, with_length(bytes.fromhex(literal[2:-1]))
    if literal.startswith(("DATE", "TIMESTAMP")):
        fields = [int(field) for field in re.findall(r"\d+", literal)]
        kind = FIELD_TYPE.DATE if len(fields) == 3 else FIELD_TYPE.DATETIME
        return kind, with_length(struct.pack("<" + "HBBBBBI"[:len(fields)], *fields))
    if "e" in literal:
        return FIELD_TYPE.DOUBLE, struct.pack("<d", float(literal))
    if "." in literal or not -2**63 <= int(literal) < 2**64:
        return FIELD_TYPE.NEWDECIMAL, with_length(literal.encode())
    if int(literal) >= 2**63:
        return FIELD_TYPE.LONGLONG | UNSIGNED_PARAMETER, struct.pack("<Q", int(literal))
    return FIELD_TYPE.LONGLONG, struct.pack("<q", int(literal))


def encode_execute(statement_id, literals):
    header = struct.pack("<IBI", statement_id, 0, 1)
    if not literals:
        return header
    types, values = zip(*map(encode_parameter, literals))
    nulls = sum(1 << index for index, literal in enumerate(literals) if literal == "NULL")
    return header + nulls.to_bytes((len(literals) + 7) // 8, "little") + struct.pack(f"<B{len(types)}H", 1, *types) + b"".join(values)


def decode_binary_value(packet, position, column):
    """Returns the text of the value at `position`, and the position after it. `column` is a column definition packet."""
    kind, flags = struct.unpack("<BH", column[-6:-3])
    if code := NUMBER_FORMATS.get(kind):
        code = "<" + (code.upper() if flags & FLAG.UNSIGNED and code not in "fd" else code)
        return str(struct.unpack_from(code, packet, position)[0]).encode(), position + struct.calcsize(code)
    length, position = read_length(packet, position)
    value = packet[position:position + length]
    if kind == FIELD_TYPE.DATE:
        value = b"%04d-%02d-%02d" % struct.unpack_from("<H2B", value.ljust(4, b"\0"))
    elif kind in (FIELD_TYPE.DATETIME, FIELD_TYPE.TIMESTAMP):
        value = b"%04d-%02d-%02d %02d:%02d:%02d.%06d" % struct.unpack("<H5BI", value.ljust(11, b"\0"))
    elif kind == FIELD_TYPE.TIME:
        value = b"sign %d, %d days %02d:%02d:%02d.%06d" % struct.unpack("<BI3BI", value.ljust(12, b"\0"))
    return value, position + length


def binary_row_to_text(packet, columns):
    position = 1 + (len(columns) + 9) // 8
    nulls, row = int.from_bytes(packet[1:position], "little") >> 2, b""
    for index, column in enumerate(columns):
        if nulls >> index & 1:
            row += bytes([NULL])
        else:
            value, position = decode_binary_value(packet, position, column)
            row += with_length(value)
    return row


def error_result(packet):
    return Result(error=int.from_bytes(packet[1:3], "little"), message=packet[9:].decode(errors="replace"))


class Client:
    """One session. A lost connection or a timeout is reported as the error CR_SERVER_LOST."""

    def __init__(self, port, user, password, prepares_for_each_type=False):
        self.prepares_for_each_type = prepares_for_each_type  # Whether other types of parameters get another prepared statement.
        self.connection = pymysql.connect(host="127.0.0.1", port=port, user=user, password=password, charset="utf8mb4", autocommit=True,
                                          local_infile=True, client_flag=CLIENT.MULTI_STATEMENTS)
        self.socket = self.connection._sock
        self.socket.settimeout(TIMEOUT_S)
        self.input = self.socket.makefile("rb")
        self.statement_ids = {}  # Statements stay prepared, so that they run again with other parameters.
        self.binary, self.file, self.early_result = False, b"", None

    def close(self):
        self.input.close()
        self.connection.close()

    def send_query(self, sql, file=""):
        self.binary, self.file = False, file.encode()
        self.send_command(COMMAND.COM_QUERY, sql.encode())

    def send_prepared(self, sql, literals):
        self.binary = True
        key = (sql, *(encode_parameter(literal)[0] for literal in literals if self.prepares_for_each_type))
        if key not in self.statement_ids:
            self.send_command(COMMAND.COM_STMT_PREPARE, sql.encode())
            try:
                self.read_prepare_response(key)
            except OSError as error:
                self.early_result = Result(CR.CR_SERVER_LOST, str(error))
        if not self.early_result:
            self.send_command(COMMAND.COM_STMT_EXECUTE, encode_execute(self.statement_ids[key], literals))

    def receive(self):
        """Returns the results of the last request, one for each statement up to the first error."""
        if self.early_result:
            result, self.early_result = self.early_result, None
            return [result]
        results, more = [], True
        try:
            while more:
                result, status = self.read_result()
                results.append(result)
                more = status & SERVER_STATUS.SERVER_MORE_RESULTS_EXISTS
        except OSError as error:
            results.append(Result(CR.CR_SERVER_LOST, str(error)))
        return results

    def send_command(self, command, payload):
        try:
            self.write_packet(0, bytes([command]) + payload)
        except OSError as error:
            self.early_result = Result(CR.CR_SERVER_LOST, str(error))

    def write_packet(self, sequence, payload):
        self.socket.sendall(struct.pack("<I", len(payload) | sequence << 24) + payload)

    def read_packet(self):
        length = int.from_bytes(self.input.read(4)[:3], "little")
        packet = self.input.read(length)
        if not packet or len(packet) < length:
            raise ConnectionError("the server closed the connection")
        return packet

    def read_definitions(self, count):
        """Reads `count` column definitions and the EOF packet that follows them."""
        return [self.read_packet() for _ in range(count + 1)][:-1] if count else []

    def read_prepare_response(self, key):
        packet = self.read_packet()
        if packet[0] == ERROR:
            self.early_result = error_result(packet)
            return
        self.statement_ids[key], columns, parameters = struct.unpack_from("<IHH", packet, 1)
        self.read_definitions(parameters)
        self.read_definitions(columns)

    def read_result(self):
        """Returns the next result and the server's status flags."""
        packet = self.read_packet()
        if packet[0] == LOCAL_INFILE:
            if self.file:
                self.write_packet(2, self.file)
            self.write_packet(3 if self.file else 2, b"")
            packet = self.read_packet()
        if packet[0] == ERROR:
            return error_result(packet), 0
        if packet[0] != OK:
            return self.read_rows(self.read_definitions(read_length(packet, 0)[0]))
        affected_rows, position = read_length(packet, 1)
        insert_id, position = read_length(packet, position)
        return Result(affected_rows=affected_rows, insert_id=insert_id), packet[position]

    def read_rows(self, columns):
        rows = []
        while (packet := self.read_packet())[0] < EOF:
            rows.append(binary_row_to_text(packet, columns) if self.binary else packet)
        return (error_result(packet), 0) if packet[0] == ERROR else (Result(rows=rows), packet[3])
