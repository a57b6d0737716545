import unittest

from fakes import ScriptedConnection
from test_subscription import records, sends

from lograft import LograftError, Message, Subscription
from lograft.v1 import log_service_pb2 as log


class TransformLimitsTest(unittest.TestCase):
    def transactions(self, count, results):
        """Transforms so many records, and returns the number of results and the committed offset of each transaction."""
        connection = ScriptedConnection(sends(records(*range(count))))
        stage = Subscription(connection, log.SubscribeRequest.Start(topics=["orders"], group="billing"))
        written = []

        def transact(method, request, response, timeout):
            self.assertLess(request.ByteSize(), 16 << 20)
            written.append((len(request.records), request.commits[0].offset))
            if request.commits[0].offset == count:
                stage.stop()

        connection.links[0].call = transact
        stage.transform("billing-1", lambda record: results)
        return written

    def test_a_transaction_ends_before_the_limit_of_records(self):
        self.assertEqual(self.transactions(3, [Message("lines", "x")] * 5_001), [(5_001, 1), (5_001, 2), (5_001, 3)])

    def test_a_transaction_ends_before_the_limit_of_bytes(self):
        self.assertEqual(self.transactions(3, [Message("lines", bytes(1 << 20))] * 9), [(9, 1), (9, 2), (9, 3)])

    def test_a_record_with_too_many_results_is_named(self):
        with self.assertRaisesRegex(LograftError, "10001 messages .* for orders-0@0"):
            self.transactions(1, [Message("lines", "x")] * 10_001)
