"""Downloads the source code of the installed PostgreSQL from Debian, because no binary package has its test suites."""
import pathlib
import subprocess
import tempfile
import unittest

from lib.services.conda_programs import CACHE_DIRECTORY


def output_of(*command, **options):
    return subprocess.run(command, capture_output=True, text=True, check=True, timeout=600, **options).stdout


def source_archive(major_version):
    """Returns the path of the upstream archive in the user's cache directory. Skips the test if it cannot be downloaded."""
    package = f"postgresql-{major_version}"
    version = output_of("dpkg-query", "--show", "--showformat=${source:Version}", package)
    archive = CACHE_DIRECTORY / f"{package}_{version}.tar"
    if archive.exists():
        return archive
    CACHE_DIRECTORY.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=CACHE_DIRECTORY) as name:
        directory = pathlib.Path(name)
        (directory / "lists/partial").mkdir(parents=True)
        (directory / "sources.list").write_text(output_of("apt-get", "indextargets", "--format", "deb-src $(SITE) $(RELEASE) $(COMPONENT)",
                                                          "Created-By: Packages", "Origin: Debian"))
        private = {"Etc::SourceList": directory / "sources.list", "Etc::SourceParts": "-", "State::Lists": directory / "lists", "Cache": directory}
        apt = ["apt-get", "-qq", *(f"-oDir::{key}={value}" for key, value in private.items())]
        try:
            output_of(*apt, "update")
            output_of(*apt, "source", "--download-only", f"{package}={version}", cwd=directory)
        except subprocess.CalledProcessError as error:
            raise unittest.SkipTest(f"cannot download the source of {package} {version}; upgrade the package. {error.stderr[-300:]}") from None
        next(directory.glob("*.orig.tar.*")).rename(archive)
    return archive
