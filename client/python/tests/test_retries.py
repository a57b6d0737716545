import unittest
from unittest import mock

import fakes  # noqa: F401  It silences the warnings.

from lograft import Message
from lograft._admin import Admin
from lograft._connection import Retries
from lograft._discovery import find_broker
from lograft._errors import LograftError
from lograft._transactions import Transactions
from lograft.v1 import log_service_pb2 as log
from lograft.v1 import metadata_pb2

REFUSED = LograftError("UNAUTHENTICATED", "sign-in as 'alice' failed")


class RetriesTest(unittest.TestCase):
    def setUp(self):
        self.connection = mock.Mock(listed=["broker:7400"])
        self.link = self.connection.open.return_value
        patch = mock.patch("time.sleep")
        self.sleep = patch.start()
        self.addCleanup(patch.stop)

    def test_a_wrong_password_fails_connect_at_once(self):
        self.link.probe.side_effect = REFUSED

        self.assertRaisesRegex(LograftError, "UNAUTHENTICATED", find_broker, self.connection, 600.0)
        self.sleep.assert_not_called()

    def test_a_stream_waits_some_seconds_for_each_new_password(self):
        retries = Retries()
        for _ in range(2):
            pauses = []
            while retries.allows(REFUSED) and len(pauses) < 100:
                pauses.append(retries.pause("reading", REFUSED))

            self.assertGreater(sum(pauses), 2)
            self.assertLess(sum(pauses), 5)
            retries.succeeded()

    def test_a_transaction_waits_for_a_new_password(self):
        self.link.probe.side_effect = [REFUSED, None, None]
        self.link.call.side_effect = [REFUSED, log.TransactResponse(records=[log.PublishOneResponse(offset=5)])]

        (written,) = Transactions(self.connection, 600.0).write("id", [Message("ledger", "x")], None)

        self.assertEqual(written.offset, 5)

    def test_an_administration_call_waits_for_a_new_password(self):
        self.link.call.side_effect = [REFUSED, metadata_pb2.ListTopicsResponse()]

        self.assertEqual(Admin(self.connection).list_topics(), [])

    def test_a_password_that_stays_wrong_fails_the_call(self):
        self.link.call.side_effect = REFUSED

        self.assertRaisesRegex(LograftError, "UNAUTHENTICATED", Admin(self.connection).list_topics)
        self.assertRaisesRegex(LograftError, "UNAUTHENTICATED", Transactions(self.connection, 600.0).write, "id", [], None)
        self.assertLess(sum(call.args[0] for call in self.sleep.call_args_list), 2 * 5)
