import tempfile
import unittest
from pathlib import Path

from lograft import LograftError, Security


class SecurityTest(unittest.TestCase):
    def test_files_are_read_as_windows_saves_them(self):
        with tempfile.TemporaryDirectory() as directory:
            for name, text in {"ca.crt": "PEM", "user": "ann\r\n", "password": "grün\r\n"}.items():
                Path(directory, name).write_bytes(text.encode("utf-8-sig"))

            self.assertEqual(Security.from_directory(directory), Security(ca=b"PEM", user="ann", password="grün"))

    def test_other_encodings_are_refused(self):
        for text, encoding in (("green", "utf-16"), ("green", "utf-16-le"), ("grün", "latin-1")):
            with self.subTest(encoding), tempfile.TemporaryDirectory() as directory:
                Path(directory, "ca.crt").write_text("PEM")
                Path(directory, "user").write_text("ann")
                Path(directory, "password").write_bytes(text.encode(encoding))

                with self.assertRaisesRegex(LograftError, "password is not UTF-8 text"):
                    Security.from_directory(directory)
