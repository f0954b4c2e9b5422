"""The results of a run, which are kept in one JSON file."""
import dataclasses
import json


@dataclasses.dataclass
class Results:
    runs: list = dataclasses.field(default_factory=list)  # The date, machine, build, profile, settings and sections of each run.
    versions: dict = dataclasses.field(default_factory=dict)  # By server.
    values: dict = dataclasses.field(default_factory=dict)  # By key and then by server. A key is "section.measurement".
    samples: dict = dataclasses.field(default_factory=dict)  # The individual measurements behind some values, by key.
    notes: dict = dataclasses.field(default_factory=dict)  # Lists of sentences about failures and omissions, by section.
    seconds: dict = dataclasses.field(default_factory=dict)  # The duration of each section that has ended.

    @classmethod
    def read(cls, path):
        return cls(**json.loads(path.read_text()))

    def write(self, path):
        """Replaces the file atomically, so that an interruption leaves the previous version."""
        temporary = path.with_suffix(".tmp")
        temporary.write_text(json.dumps(dataclasses.asdict(self), indent=1) + "\n")
        temporary.replace(path)

    def value(self, key, server="sixfold"):
        return self.values.get(key, {}).get(server)

    def add_run(self, run):
        """Starts a run. It replaces the earlier results of its sections, and any earlier run that has no other sections."""
        run["repeated"] = [section for section in run["sections"] if any(key.startswith(f"{section}.") for key in self.values)]
        for section in run["sections"]:
            self.forget(section)
        for earlier in self.runs:
            earlier["sections"] = [section for section in earlier["sections"] if section not in run["sections"]]
        self.runs = [earlier for earlier in self.runs if earlier["sections"]] + [run]

    def forget(self, section):
        """Removes everything that a section has recorded."""
        for table in (self.values, self.samples, self.notes, self.seconds):
            for key in [key for key in table if key.split(".")[0] == section]:
                del table[key]
