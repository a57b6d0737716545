import subprocess
import sys
import tempfile
import unittest
from pathlib import Path


class GeneratedCodeTest(unittest.TestCase):
    def test_the_package_does_not_hide_stubs_that_a_user_generates(self):
        with tempfile.TemporaryDirectory() as project:
            generated = Path(project, "lograft", "v1")
            generated.mkdir(parents=True)
            (generated / "log_service_pb2_grpc.py").write_text("from lograft.v1 import log_service_pb2\n")
            program = "from lograft.v1 import log_service_pb2_grpc; from lograft import connect"

            result = subprocess.run([sys.executable, "-B", "-c", program], cwd=project, capture_output=True, text=True)

        self.assertEqual((result.returncode, result.stderr), (0, ""))
