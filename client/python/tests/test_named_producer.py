import unittest

from fakes import described

from lograft import Published
from lograft._named_outbox import NamedOutbox
from lograft._queued import Queued
from lograft._records import encode
from lograft.v1 import log_service_pb2 as log


def failed(code):
    return {"failure": {"code": f"ERROR_CODE_{code}"}}


class NamedOutboxTest(unittest.TestCase):
    def setUp(self):
        self.outbox = NamedOutbox("relay", 120.0)
        self.outbox.on_described(described("orders", 1), 0.0)

    def add(self, *sequences, topic="orders", at=0.0):
        records = [Queued(topic, None, None, encode("x"), self, each) for each in sequences]
        self.outbox.add(records, at)
        return records

    def requests(self):
        return [(each.first_sequence, [at.partition for at in each.records]) for each in iter(self.outbox.next_request, None)]

    def answer(self, *results):
        numbered = [{"correlation_id": index, **each} for index, each in enumerate(results)]
        return self.outbox.on_response(log.PublishBatchResponse(correlation_id=1, results=numbered), True)

    def outcomes(self, futures):
        return [each.exception(0).code if each.exception(0) else each.result() for each in futures]

    def test_a_gap_begins_a_new_request_and_a_sequence_must_increase(self):
        self.add(1, 2, 7)

        self.assertEqual(self.requests(), [(1, [0, 0]), (7, [0])])
        self.assertEqual(self.outcomes(self.add(7)), ["OUT_OF_ORDER_SEQUENCE"])

    def test_records_without_a_key_go_where_the_java_sdk_puts_them(self):
        for name, expected in ("relay", [78, 78, 79, 53, 68]), ("zähler", [10, 10, 11, 82, 0]):
            self.outbox = NamedOutbox(name, 120.0)
            self.outbox.on_described(described("orders", *[1] * 97), 0.0)
            self.add(1, 999, 1000, 123_456_789, 2**46 - 1)

            self.assertEqual([each for _, partitions in self.requests() for each in partitions], expected)

    def test_no_record_overtakes_one_whose_topic_is_being_looked_up(self):
        self.add(1, topic="returns")
        self.add(2)
        self.assertEqual(self.requests(), [])

        self.outbox.on_described(described("returns", 1), 0.0)
        self.assertEqual(self.requests(), [(1, [0, 0])])

    def test_records_are_resent_in_order_to_their_partitions_even_if_the_topic_has_grown(self):
        self.add(1, 2, 3)
        self.requests()
        self.assertTrue(self.answer({"offset": 0}, failed("NOT_LEADER"), failed("OUT_OF_ORDER_SEQUENCE")).retriable)
        self.outbox.on_stream_end(was_refused=False)
        self.outbox.on_described(described("orders", *[1] * 97), 1.0)

        self.assertEqual(self.requests(), [(2, [0, 0])])

    def test_a_record_that_is_at_fault_fails_alone_and_duplicates_are_reported(self):
        futures = self.add(1, 2, 3)
        self.requests()
        self.answer({"duplicate": True, "offset": -1}, failed("RECORD_TOO_LARGE"), {"duplicate": True, "offset": 4})

        expected = [Published("orders", 0, None, True, True), "RECORD_TOO_LARGE", Published("orders", 0, 4, True, False)]
        self.assertEqual(self.outcomes(futures), expected)

    def test_after_a_timeout_no_later_record_is_written(self):
        futures = self.add(1)
        self.requests()
        futures += self.add(2, at=5.0)
        self.outbox.on_tick(120.0, None)

        self.assertEqual(self.outcomes(futures), ["OUTCOME_UNKNOWN", "REQUEST_TIMED_OUT"])
        self.assertEqual(self.requests(), [])
        self.assertRegex(str(self.add(3)[0].exception(0)), "new named producer")
