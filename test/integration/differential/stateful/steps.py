"""Defines the steps of a script and the markup of their SQL text.

The markup lets one text serve both protocols, and tells the shrinker what it may remove:

    «literal»      a value, which is a parameter in the binary protocol
    ⟦label¦text⟧   a removable part; parts with the same nonempty label are removed together
    ⟨a‚b‚c⟩        a list, whose commas are written only between the items that remain

A part must not be marked as removable if the statement would be nondeterministic without it.
"""
import dataclasses
import re

PARAMETER = re.compile("«([^»]*)»")
PART_DELIMITERS = re.compile("⟦[^¦]*¦|⟧")
LIST_DELIMITERS = re.compile("⟨‚*|‚*⟩")
SEPARATORS = re.compile("‚+")


@dataclasses.dataclass(frozen=True)
class Step:
    kind: str  # The kind of statement, such as "REPLACE".
    sql: str
    checks: tuple = ()  # (table name, query) pairs that read everything that the statement can change.
    binary: bool = False  # Whether to use COM_STMT_PREPARE and COM_STMT_EXECUTE.
    ordered: bool = False  # Whether the order of the result's rows is defined.
    plan_dependent: bool = False  # Whether the plan decides the order in which rows are changed.
    may_overcount: bool = False  # Whether MySQL may count a row that ON DUPLICATE KEY UPDATE leaves unchanged.
    file: str = ""  # The contents of the file that LOAD DATA reads.


def parameter(literal):
    return f"«{literal}»"


def removable(text, label=""):
    return f"⟦{label}¦{text}⟧" if text else ""


def comma_list(items):
    return f"⟨{'‚'.join(items)}⟩"


def without_structure(text):
    return SEPARATORS.sub(", ", LIST_DELIMITERS.sub("", PART_DELIMITERS.sub("", text)))


def with_literals(text):
    """Returns `text` with its parameters turned into plain literals."""
    return text.replace("«", "").replace("»", "")


def render(text):
    """Returns the SQL for the text protocol."""
    return with_literals(without_structure(text))


def render_prepared(text):
    """Returns the SQL with placeholders, and the literals of its parameters."""
    text = without_structure(text)
    return PARAMETER.sub("?", text), PARAMETER.findall(text)


def find_parts(text):
    """Returns (start, end, label) for each removable part, ordered by start."""
    parts, unclosed = [], []
    for match in PART_DELIMITERS.finditer(text):
        if match[0] == "⟧":
            opening = unclosed.pop()
            parts.append((opening.start(), match.end(), opening[0][1:-1]))
        else:
            unclosed.append(match)
    return sorted(parts)


def remove_parts(text, parts):
    pieces, position = [], 0
    for start, end, _ in parts:
        if start >= position:
            pieces.append(text[position:start])
            position = end
    return "".join(pieces) + text[position:]


def replay_text(step):
    """Returns the step as input for the mysql client, in which PREPARE stands in for the binary protocol."""
    if step.file:
        return f"system cat /dev/null > rows.txt\n{file_commands(step.file)}{render(step.sql)};"
    if not step.binary:
        return f"{render(step.sql)};"
    sql, literals = render_prepared(step.sql)
    quoted = sql.replace("\\", "\\\\").replace("'", "''")
    if not literals:
        return f"PREPARE s FROM '{quoted}'; EXECUTE s;"
    names = [f"@p{number}" for number in range(len(literals))]
    assignments = ", ".join(f"{name} = {literal}" for name, literal in zip(names, literals))
    return f"PREPARE s FROM '{quoted}'; SET {assignments}; EXECUTE s USING {', '.join(names)};"


def file_commands(contents):
    lines = (re.sub(r'(["\\$`])', r"\\\1", line) for line in render(contents).splitlines())
    return "".join(f'system printf "%s\\n" "{line}" >> rows.txt\n' for line in lines)
