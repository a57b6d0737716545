"""Builds the wheel from a checkout, so that pip can install the package from a git URL.

The package needs generated code and the project's version. They are put together in a temporary directory, where
setuptools does the rest. Run as a script, this only puts the package into DIRECTORY/lograft.
"""

import importlib.util
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

_HERE = Path(__file__).resolve().parent
_ROOT = _HERE.parent.parent
_PROTOS = ["common", "log_service", "admin", "metadata", "group", "queue"]


def build_wheel(wheel_directory, config_settings=None, metadata_directory=None):
    """The hook that pip calls. It has installed grpcio-tools for this, unless build isolation is off."""
    if importlib.util.find_spec("grpc_tools"):
        return build_wheel_with([sys.executable, "-m", "grpc_tools.protoc"], wheel_directory)
    if not shutil.which("protoc"):
        raise SystemExit("error: without build isolation, install grpcio-tools or protoc first")
    return build_wheel_with(["protoc"], wheel_directory)


def build_wheel_with(protoc, wheel_directory):
    """Returns the name of the wheel's file."""
    from setuptools import build_meta

    target, before = os.path.abspath(wheel_directory), os.getcwd()
    with tempfile.TemporaryDirectory() as directory:
        stage = Path(directory)
        assemble(protoc, stage)
        for file in _HERE / "README.md", _ROOT / "LICENSE":
            shutil.copy(file, stage)
        project = _read(_HERE / "pyproject.toml")
        (stage / "pyproject.toml").write_text(re.sub(r"(?m)^dynamic = .*$", _dynamic_fields(stage), project), "utf-8")
        os.chdir(stage)
        try:
            return build_meta.build_wheel(target)
        finally:
            os.chdir(before)


def assemble(protoc, directory):
    package = directory / "lograft"
    shutil.copytree(_HERE / "lograft", package, ignore=shutil.ignore_patterns("__pycache__"), dirs_exist_ok=True)
    (package / "py.typed").touch()
    options = [f"-I{_ROOT / 'proto/src/main/proto'}", f"--python_out={directory}", f"--pyi_out={directory}"]
    subprocess.run([*protoc, *options, *(f"lograft/v1/{name}.proto" for name in _PROTOS)], check=True)


def _dynamic_fields(stage):
    version = re.findall(r"(?m)^  <version>(.*)</version>$", _read(_ROOT / "pom.xml"))[0].replace("-SNAPSHOT", ".dev0")
    # Newer releases of protoc name the runtime that their code needs.
    runtime = re.search(r"(?m)^# Protobuf Python Version: ([0-9.]+)", _read(stage / "lograft/v1/common_pb2.py"))
    return f'version = "{version}"\ndependencies = ["grpcio>=1.51", "protobuf>={runtime[1] if runtime else "4.21"}"]'


def _read(path):
    return path.read_text("utf-8")


if __name__ == "__main__":
    assemble(["protoc"], Path(sys.argv[1]))
