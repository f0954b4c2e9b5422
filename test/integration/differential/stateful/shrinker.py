"""Reduces a failing script by removing statements, columns and clauses for as long as the symptom stays the same."""
import contextlib
import dataclasses
import re
import time

from .comparison import Comparison, MySqlCrash
from .steps import find_parts, remove_parts, render, replay_text

OBJECT_NAME = re.compile(r"\b(?:[tvx]\d+|log)\b")
TYPE_FAMILY = re.compile(r"\b(ENUM|SET(?=\()|BIT|JSON|DECIMAL|DOUBLE|FLOAT|DATETIME|TIMESTAMP|DATE|TIME|YEAR|CHAR|VARCHAR|TEXT|BINARY|VARBINARY|BLOB)\b")
FEATURE = re.compile(r"\b(PARTITION|FOREIGN KEY|TRIGGER|VIEW|CHECK|AUTO_INCREMENT|UNIQUE|IGNORE|AS(?= \()|ON UPDATE CURRENT_TIMESTAMP)\b")


@dataclasses.dataclass
class Failure:
    seed: int
    steps: list  # The last step shows the difference.
    difference: object
    reproducible: bool = True

    @property
    def signature(self):
        """Returns the symptom with the types and features that the script uses. After shrinking, it identifies the fault."""
        text = " ".join(render(step.sql) for step in self.steps[1:])
        words = sorted({*TYPE_FAMILY.findall(text), *FEATURE.findall(text), *(["prepared"] * self.steps[-1].binary)})
        return f"{self.difference.description} in {render(self.steps[-1].sql).split()[0]}: {', '.join(words)}"

    def script(self):
        """Returns a script for `mysql --force --local-infile`, with the answers of both servers in comments."""
        difference = self.difference
        lines = [f"-- Seed {self.seed}: {self.signature}", *map(replay_text, self.steps)]
        if not self.reproducible:
            lines.insert(1, "-- The difference did not occur again when this script was repeated.")
        if difference.check:
            lines.append(f"{render(difference.check)};")
        sixfold, mysql = difference.sixfold, difference.mysql
        if not difference.step.ordered:
            sixfold, mysql = (dataclasses.replace(result, rows=sorted(result.rows)) for result in (sixfold, mysql))
        return "\n".join([*lines, f"-- Sixfold: {sixfold}".replace("\n", " "), f"-- MySQL:   {mysql}".replace("\n", " "), ""])


def without_label(step, label):
    def remove(text):
        return remove_parts(text, [part for part in find_parts(text) if part[2] == label])

    return dataclasses.replace(step, sql=remove(step.sql), file=remove(step.file), checks=tuple((name, remove(query)) for name, query in step.checks))


class Shrinker:
    def __init__(self, servers, database, failure, seconds):
        self.servers, self.database, self.failure = servers, database, failure
        self.deadline = time.monotonic() + seconds

    @property
    def steps(self):
        return self.failure.steps

    def shrink(self):
        """Returns the smallest failure that was found in the time allowed."""
        if not self.remove_unrelated_steps() and not self.attempt(self.steps):
            return dataclasses.replace(self.failure, reproducible=False)
        self.remove_steps()
        self.attempt([dataclasses.replace(step, binary=False) for step in self.steps], only_if_changed=True)
        self.remove_labels()
        self.remove_clauses()
        self.remove_labels()
        self.remove_steps()
        return self.failure

    def attempt(self, steps, only_if_changed=False):
        """Keeps `steps` and returns true if only their last step differs, and with the same symptom as before."""
        if time.monotonic() > self.deadline or (only_if_changed and steps == self.steps):
            return False
        difference = None
        with contextlib.suppress(MySqlCrash), Comparison(self.servers, self.database) as comparison:
            if any(comparison.run(step, with_checks=False).diverged for step in steps[:-1]):
                return False
            difference = comparison.run(steps[-1]).difference
        if not difference or difference.symptom != self.failure.difference.symptom:
            return False
        self.failure = Failure(self.failure.seed, steps, difference)
        return True

    def remove_unrelated_steps(self):
        """Tries to keep only the steps that use nothing but the tables and views that the last step depends on."""
        needed = set(OBJECT_NAME.findall(self.steps[-1].sql + self.failure.difference.check))
        for step in reversed(self.steps):
            names = OBJECT_NAME.findall(step.sql)
            if step.kind.startswith("CREATE") and names and names[0] in needed:
                needed.update(names)
        earlier = [step for step in self.steps[:-1] if not step.sql.startswith(("SELECT", "CHECK"))]
        related = [step for step in earlier if needed.issuperset(OBJECT_NAME.findall(step.sql))]
        definitions = [step for step in related if step.kind.startswith(("CREATE", "ALTER", "SET"))]
        return any(self.attempt([*steps, self.steps[-1]]) for steps in (definitions, related, earlier))

    def remove_steps(self):
        """Removes ever smaller groups of steps. Definitions come last, because most other steps need them.

        The first step stays, because it stops the clock.
        """
        for definitions in (False, True):
            def candidates():
                return [index for index, step in enumerate(self.steps[:-1]) if index > 0 and step.kind.startswith("CREATE") == definitions]

            size = 1 if definitions else max(len(candidates()) // 2, 1)
            while size:
                end = len(candidates())
                while end > 0:
                    removed = set(candidates()[max(end - size, 0):end])
                    self.attempt([step for index, step in enumerate(self.steps) if index not in removed])
                    end -= size
                size = 0 if size == 1 else (size + 1) // 2

    def remove_labels(self):
        for label in sorted({label for step in self.steps for _, _, label in find_parts(step.sql) if label}, reverse=True):
            self.attempt([without_label(step, label) for step in self.steps], only_if_changed=True)

    def remove_clauses(self):
        for index in reversed(range(len(self.steps))):
            for field in ("sql", "file"):
                number = 0
                while number < len(parts := [part for part in find_parts(getattr(self.steps[index], field)) if not part[2]]):
                    step = self.steps[index]
                    step = dataclasses.replace(step, **{field: remove_parts(getattr(step, field), [parts[number]])})
                    if not self.attempt([*self.steps[:index], step, *self.steps[index + 1:]]):
                        number += 1
