import tempfile
import unittest
from pathlib import Path

from lograft import Security


class SecurityTest(unittest.TestCase):
    def test_files_are_read_as_windows_saves_them(self):
        for encoding in ("utf-8", "utf-16-le", "utf-16-be"):
            with self.subTest(encoding), tempfile.TemporaryDirectory() as directory:
                for name, text in {"ca.crt": "PEM", "user": "ann\r\n", "password": "grün\r\n"}.items():
                    Path(directory, name).write_bytes(f"\ufeff{text}".encode(encoding))

                self.assertEqual(Security.from_directory(directory), Security(ca=b"PEM", user="ann", password="grün"))
