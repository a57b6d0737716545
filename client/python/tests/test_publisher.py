import concurrent.futures
import itertools
import threading
import unittest
from unittest import mock

from fakes import ScriptedConnection, death

from lograft._errors import LograftError
from lograft._publisher import Publisher
from lograft._records import Message, as_bytes, encode, frame_head, to_wire
from lograft.v1 import common_pb2 as common
from lograft.v1 import log_service_pb2 as log


def answers(refusals=None):
    """Writes each record at the offset of its sequence, unless that has a refusal."""

    def script(requests):
        for request in requests:
            sequences = range(request.first_sequence, request.first_sequence + len(request.records))
            results = [(refusals or {}).get(each, log.PublishResponse(offset=each)) for each in sequences]
            failed = sum(each.HasField("failure") for each in results)
            yield log.PublishBatchResponse(correlation_id=request.correlation_id, results=results, failed_count=failed)

    return script


def refusal(code, message="", **data):
    return log.PublishResponse(failure=common.Failure(code=f"ERROR_CODE_{code}", message=message, **data))


def sent(link):
    return [(each.first_sequence, len(each.records)) for each in link.requests]


class PublisherTest(unittest.TestCase):
    def publish(self, connection, count, timeout=600.0, value="x"):
        self.publisher = Publisher(connection, timeout)
        self.addCleanup(self.publisher.close)
        # This keeps the publisher's thread from sending before all records are queued.
        is_held, is_queued = threading.Event(), threading.Event()
        self.publisher._when(lambda _: is_held.set() or is_queued.wait())
        is_held.wait()
        futures = [self.publisher.publish("orders", None, None, encode(value)) for _ in range(count)]
        is_queued.set()
        return futures

    def expiring_after(self, *scripts):
        """The records run out of time when the last of these brokers has failed."""
        connection = ScriptedConnection(*scripts)

        def avoid(link):
            if link is connection.links[-1]:
                self.publisher._outbox._timeout = self.publisher._tick_at = 0.0

        connection.avoid = avoid
        return connection

    def test_waiting_records_share_batches_up_to_the_limits(self):
        small, large = ScriptedConnection(answers()), ScriptedConnection(answers())

        self.assertEqual([each.result().offset for each in self.publish(small, 2500)], list(range(1, 2501)))
        self.assertEqual(sent(small.links[0]), [(1, 1000), (1001, 1000), (2001, 500)])
        self.publish(large, 3, value=bytes(200 << 10))[-1].result()
        self.assertEqual(sent(large.links[0]), [(1, 2), (3, 1)])

    def test_unanswered_batches_are_resent_with_their_name_and_sequences(self):
        def dies_after_one(requests):
            yield from itertools.islice(answers()(list(itertools.islice(requests, 3))), 1)
            raise death()

        connection = ScriptedConnection(dies_after_one, answers())
        self.assertEqual(self.publish(connection, 2001)[-1].result().offset, 2001)

        first, second = connection.links
        self.assertEqual(sent(second), [(1001, 1000), (2001, 1)])
        self.assertEqual([each.producer_name for each in second.requests], [first.requests[0].producer_name, ""])
        self.assertTrue(first.requests[0].producer_name)
        self.assertEqual(connection.avoided, [first])

    def test_a_retriable_failure_resends_from_that_record_on(self):
        connection = ScriptedConnection(answers({2: refusal("NOT_ENOUGH_REPLICAS")}), answers())

        self.assertEqual([each.result().offset for each in self.publish(connection, 3)], [1, 2, 3])
        self.assertEqual(sent(connection.links[1]), [(2, 2)])

    def test_a_refused_record_fails_alone_and_flush_reports_it_once(self):
        advice = "no topic; all records of orders from sequence 2 on have failed: send them again with another producer or stream"
        stop = refusal("UNKNOWN_TOPIC", advice, reason="no topic", remedy="RESEND_RECORDS")
        connection = ScriptedConnection(answers({2: stop}), answers())
        before, refused, after = self.publish(connection, 3)

        self.assertRaisesRegex(LograftError, "UNKNOWN_TOPIC", self.publisher.flush)
        self.assertEqual((before.result().offset, refused.exception().message, after.result().offset), (1, "no topic", 3))
        self.assertEqual(self.publisher.publish("orders", None, None, encode("x")).result().offset, 4)
        self.assertEqual(sent(connection.links[1]), [(4, 1)])
        self.publisher.flush()

    def test_a_broker_without_batches_fails_the_records(self):
        def knows_no_batches(requests):
            next(requests)
            raise LograftError("UNSUPPORTED_VERSION", "Method not found")

        results = self.publish(ScriptedConnection(knows_no_batches), 2)

        self.assertEqual([each.exception().code for each in results], ["UNSUPPORTED_VERSION"] * 2)
        self.assertRaisesRegex(LograftError, "UNSUPPORTED_VERSION", self.publisher.close)

    def test_a_record_that_runs_out_of_time_may_be_written(self):
        def dies(requests):
            next(requests)
            raise death()

        self.publish(self.expiring_after(dies), 1)

        self.assertRaisesRegex(LograftError, "OUTCOME_UNKNOWN", self.publisher.flush)

    def test_a_record_whose_stream_is_refused_is_not_written(self):
        def refuses(requests):
            next(requests)
            raise LograftError("BUSY", "too many", limit="publish-streams")

        def dies(requests):
            next(requests)
            raise death()

        self.publish(self.expiring_after(refuses), 1)
        self.assertRaisesRegex(LograftError, "^BUSY", self.publisher.flush)
        self.publish(self.expiring_after(dies, refuses), 1)
        self.assertRaisesRegex(LograftError, "^OUTCOME_UNKNOWN", self.publisher.flush)

    def test_a_refused_sign_in_fails_a_record_unless_it_was_sent_before(self):
        def refuses(requests):
            next(requests)
            raise LograftError("UNAUTHENTICATED", "the password is wrong")

        def dies(requests):
            next(requests)
            raise death()

        def pause(_, what, error):
            if error.code == "UNAUTHENTICATED":
                self.publisher._outbox._timeout = self.publisher._tick_at = 0.0
                return 600.0
            return 0.0

        with mock.patch("lograft._connection.Retries.pause", pause):
            self.publish(ScriptedConnection(refuses), 1)
            self.assertRaisesRegex(LograftError, "^UNAUTHENTICATED", self.publisher.flush)
            self.publish(ScriptedConnection(dies, refuses), 1)
            self.assertRaisesRegex(LograftError, "^OUTCOME_UNKNOWN.*the password is wrong", self.publisher.flush)

    def test_a_record_of_a_refused_producer_is_not_written_unless_it_was_sent_before(self):
        first = 0x3A5C_8000_0001
        refuses = answers({first: refusal("BUSY", "full", limit="max.producer.states")})
        times_out = answers({first: refusal("REQUEST_TIMED_OUT")})

        _, other = self.publish(ScriptedConnection(refuses, answers()), 2, timeout=120.0)
        self.assertRaisesRegex(LograftError, "^BUSY", self.publisher.flush)
        self.assertEqual(other.result().offset, first + 1)
        (resent,) = self.publish(ScriptedConnection(times_out, refuses, answers()), 1, timeout=120.0)
        self.assertEqual(resent.result().offset, first)

    def test_an_idle_stream_ends_and_the_next_one_continues_its_temporary_sequences(self):
        has_ended = threading.Event()

        def ends(requests):
            yield from answers()(requests)
            has_ended.set()

        with mock.patch("lograft._publisher._IDLE_SECONDS", 0.001):
            self.publish(ScriptedConnection(ends, answers()), 1, timeout=120.0)
            self.assertTrue(has_ended.wait(60))
        self.assertEqual(self.publisher.publish("orders", None, None, encode("x")).result().offset, 0x3A5C_8000_0002)

    def test_futures_work_whether_they_are_first_used_before_or_after_the_response(self):
        may_answer, called = threading.Event(), []

        def waits(requests):
            may_answer.wait()
            yield from answers()(requests)

        early, late = self.publish(ScriptedConnection(waits), 2)
        self.addCleanup(may_answer.set)
        early.add_done_callback(called.append)
        self.assertEqual((early.done(), early.cancel(), called), (False, False, []))
        may_answer.set()
        self.publisher.flush()

        self.assertEqual(called, [early])
        self.assertEqual(concurrent.futures.wait([early, late], timeout=0).done, {early, late})
        self.assertEqual((early.result().offset, late.result().offset), (1, 2))
        self.assertFalse(hasattr(late, "unknown"))

    def test_a_topic_of_a_wrong_type_is_refused_at_once(self):
        self.publish(ScriptedConnection(answers()), 1)
        self.assertRaisesRegex(TypeError, "not NoneType", self.publisher.publish, None, None, None, b"")

    def test_records_are_encoded_as_protobuf_would(self):
        values = None, b"", "é", bytearray(127), memoryview(bytes(128)), bytes(16_384), bytes(3 << 20)
        extras = {}, {"partition": 0}, {"headers": {"a": None, "b": "c"}, "timestamp_ms": 5, "deliver_at_ms": 1e12}
        for value, key, extra in itertools.product(values, (None, "", "é", b"k"), extras):
            message = Message("orders", value, key, **extra)
            record = log.PublishOneRequest(topic="orders", partition=message.partition, record=to_wire(message))
            record.record.SetInParent()
            encoded = encode(value, as_bytes(key), message.headers, message.timestamp_ms, message.deliver_at_ms)
            framed = frame_head("orders", message.partition, len(encoded)) + encoded
            self.assertEqual(framed, log.PublishBatchRequest(records=[record]).SerializeToString())
