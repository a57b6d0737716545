import tempfile
import unittest
from pathlib import Path
from unittest import mock

import fakes  # noqa: F401  It silences the warnings.

from lograft import LograftError, Security
from lograft._connection import Connection
from lograft._renewal import Renewal
from lograft._security import SecurityFiles, with_current_token


class RenewalTest(unittest.TestCase):
    def setUp(self):
        self.token, self.renew = mock.Mock(return_value="first"), mock.Mock()
        self.renewal = Renewal(lambda: with_current_token(Security(token=self.token)), self.renew)
        with mock.patch("threading.Thread"):
            for ticket, address in ("a", "one:7400"), ("b", "one:7400"), ("c", "two:7400"):
                self.renewal.add(ticket, mock.Mock(address=address, accepted=Security(token="first")))

    def check(self):
        self.renew.reset_mock()
        self.renewal.check()
        return [(address, security.token, tickets) for (address, security, tickets), _ in self.renew.call_args_list]

    def test_a_new_token_goes_once_to_the_broker_of_each_open_stream(self):
        self.assertEqual(self.check(), [])
        self.token.return_value = "second"
        self.renewal.remove("b")

        self.assertEqual(self.check(), [("one:7400", "second", ["a"]), ("two:7400", "second", ["c"])])
        self.assertEqual(self.check(), [])

    def test_only_a_failed_renewal_is_repeated(self):
        self.token.return_value = "second"
        self.renew.side_effect = [LograftError("UNAVAILABLE", "planted"), None, None]
        with self.assertLogs("lograft", "WARNING"):
            self.check()

        self.assertEqual(self.check(), [("one:7400", "second", ["a", "b"])])

    def test_a_function_that_fails_is_asked_again(self):
        self.token.side_effect = [OSError("the provider is down"), "second"]
        with self.assertLogs("lograft", "WARNING") as logs:
            self.assertEqual(self.check(), [])

        self.assertIn("the provider is down", logs.output[0])
        self.assertEqual(len(self.check()), 2)

    def test_files_that_are_being_replaced_leave_the_last_token_in_use(self):
        with tempfile.TemporaryDirectory() as directory:
            token = Path(directory, "token")
            token.with_name("ca.crt").touch()
            token.touch()
            self.assertRaisesRegex(LograftError, "token is empty", SecurityFiles, directory)
            token.write_text("first")
            files, seen = SecurityFiles(directory), []
            for content in "", "second\n":
                token.write_text(content)
                seen.append(files.current().token)

        self.assertEqual(seen, ["first", "second"])

    def test_the_calls_beside_a_stream_use_the_credentials_that_were_accepted_last(self):
        with mock.patch("grpc.secure_channel") as channels:
            link = Connection(["one:7400"], lambda: Security(token="first"), "test").open()
            for token in "first", "second", "second", "third":
                link.accepted = Security(token=token)
                link.call("LogService/Transact", mock.Mock(), mock.Mock(), 1.0)
                self.assertIn(
                    ("authorization", f"Bearer {token}"), channels.return_value.unary_unary().call_args.kwargs["metadata"]
                )
            link.close()

        self.assertEqual((channels.call_count, channels.return_value.close.call_count), (3, 3))
