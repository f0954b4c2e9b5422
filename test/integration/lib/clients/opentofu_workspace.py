"""Runs OpenTofu with the AWS provider of Terraform against the RDS API."""
import os
import pathlib
import shutil
import subprocess

from lib.aws import key_of


class Workspace:
    """A directory with one configuration. OpenTofu uses the installed provider in place, so it needs neither `init` nor a network."""

    def __init__(self, program, directory, configuration, api_url, **variables):
        self.program, self.directory, self.variables = program, directory, variables
        directory.mkdir()
        shutil.copy(configuration, directory)
        (provider,) = pathlib.Path(program).parents[1].glob("plugins/**/terraform-provider-aws*")
        settings = directory / "settings.tfrc"
        settings.write_text(f'provider_installation {{\n  dev_overrides {{\n    "hashicorp/aws" = "{provider.parent}"\n  }}\n}}\n')
        key = key_of("admin")
        self.environment = {"PATH": os.defpath, "HOME": directory, "TF_CLI_CONFIG_FILE": settings, "TF_INPUT": "0", "TF_VAR_api_url": api_url,
                            "AWS_ACCESS_KEY_ID": key["access_key"], "AWS_SECRET_ACCESS_KEY": key["secret_key"]}

    def run(self, command, *options):
        """Returns the output of a command, which must succeed."""
        done = subprocess.run([self.program, command, "-no-color", *options], cwd=self.directory, capture_output=True, text=True, timeout=900,
                              env={**self.environment, **{f"TF_VAR_{name}": value for name, value in self.variables.items()}})
        assert done.returncode == 0, f"tofu {command} ended with exit status {done.returncode}:\n{done.stderr}{done.stdout[-6000:]}"
        return done.stdout
