"""Reads and changes the stored configuration of a cluster. `manager` is a Cluster or a Host of ThreeHosts."""
import yaml


def exported(manager, cluster_id=None):
    """Returns the cluster's entry in the output of `sixfoldctl config export`."""
    return yaml.safe_load(manager.ctl(*(("--cluster", cluster_id) if cluster_id else ()), "config", "export").stdout)["clusters"][0]


def apply_edited_export(manager, change, *options, cluster_id=None, check=True):
    """Exports the configuration, edits the cluster's entry with `change`, and applies exactly that. Returns the process."""
    entry, path = exported(manager, cluster_id), manager.directory / "exported.yaml"
    change(entry)
    path.write_text(yaml.safe_dump({"clusters": [entry]}))
    return manager.ctl("apply", str(path), "--overwrite", *options, check=check)
