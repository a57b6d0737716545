import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import fakes  # noqa: F401  It silences the warnings.

from lograft import LograftError, Message, Published
from lograft._transactions import Transactions
from lograft.v1 import log_service_pb2 as log

MESSAGES = [Message("ledger", "x")]
WRITTEN = log.TransactResponse(records=[log.PublishOneResponse(partition=1, offset=5)])
DUPLICATE = log.TransactResponse(duplicate=True)


class TransactionsTest(unittest.TestCase):
    def scripted(self, *outcomes):
        """Answers each Transact with the next outcome, which is a response or an error code. The group has committed 41."""
        self.numbers, left = [], list(outcomes)

        def call(method, request, response, timeout):
            self.numbers += [each.offset for each in request.commits]
            outcome = left.pop(0)
            if isinstance(outcome, str):
                raise LograftError(outcome, "scripted")
            return outcome

        for patch in mock.patch("lograft._transactions.committed_offset", return_value=41), mock.patch("time.sleep"):
            patch.start()
            self.addCleanup(patch.stop)
        connection = mock.Mock()
        connection.open().call = call
        connection.closed.done.return_value = False
        connection.open.reset_mock()
        self.connection = connection
        return Transactions(connection, 600.0)

    def test_a_link_is_used_again_while_its_broker_answers_and_its_credentials_are_current(self):
        transactions, opened = self.scripted(*[WRITTEN] * 4), []
        for is_serving, is_current in (True, True), (True, True), (False, True), (True, False):
            self.connection.open.return_value.is_serving.return_value = is_serving
            self.connection.is_current.return_value = is_current
            transactions.write("id", MESSAGES, None)
            opened.append(self.connection.open.call_count)

        self.assertEqual(opened, [1, 1, 2, 3])

    def test_calls_with_one_id_do_not_overlap(self):
        def call(*_):
            running.append(None)
            threading.Event().wait(0.02)
            overlaps.append(len(running))
            running.pop()
            return WRITTEN

        transactions, running, overlaps = self.scripted(), [], []
        self.connection.open().call = call
        with ThreadPoolExecutor(3) as threads:
            list(threads.map(lambda _: transactions.write("id", MESSAGES, None), range(3)))
        self.assertEqual(overlaps, [1, 1, 1])

    def test_a_transaction_that_wrote_nothing_is_repeated(self):
        transactions = self.scripted("NOT_ENOUGH_REPLICAS", WRITTEN)

        self.assertEqual(transactions.write("id", MESSAGES, None), [Published("ledger", 1, 5)])

    def test_without_a_group_an_unknown_outcome_is_not_repeated(self):
        transactions = self.scripted("UNAVAILABLE", WRITTEN)

        self.assertRaisesRegex(LograftError, "OUTCOME_UNKNOWN", transactions.write, "id", MESSAGES, None)

    def test_with_a_group_an_unknown_outcome_is_repeated_under_its_number(self):
        transactions = self.scripted("UNAVAILABLE", DUPLICATE, WRITTEN)

        self.assertEqual(transactions.write("id", MESSAGES, "calls"), [Published("ledger", -1, None)])
        transactions.write("id", MESSAGES, "calls")
        self.assertEqual(self.numbers, [42, 42, 43])

    def test_a_first_attempt_is_never_taken_for_written_because_its_number_is_used(self):
        self.assertEqual(self.scripted(DUPLICATE, WRITTEN).write("id", MESSAGES, "calls")[0].offset, 5)
        self.assertEqual(self.numbers, [42, 43])

    def test_a_refusal_after_an_unknown_outcome_leaves_it_unknown(self):
        transactions = self.scripted("UNAVAILABLE", "UNKNOWN_TOPIC")

        self.assertRaisesRegex(LograftError, "OUTCOME_UNKNOWN", transactions.write, "id", MESSAGES, "calls")
