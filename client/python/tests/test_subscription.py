import dataclasses
import itertools
import sys
import unittest
from unittest import mock

from fakes import ScriptedConnection, death, described

from lograft._credit import GrowingCredit
from lograft._errors import LograftError
from lograft._reading import Reading
from lograft._records import Record
from lograft._subscription import Subscription
from lograft._transaction_packer import records_per_transaction
from lograft.v1 import common_pb2 as common
from lograft.v1 import log_service_pb2 as log

PARTITION = {"topic": "orders", "partition": 0}


def records(*offsets, partition=0, credit=100):
    return log.SubscribeResponse(
        records=[log.LogRecord(topic="orders", partition=partition, offset=each) for each in offsets], credit_used=credit
    )


def commit(offset):
    return log.SubscribeRequest(commit={"positions": [{**PARTITION, "offset": offset}]})


class ReadingTest(unittest.TestCase):
    def setUp(self):
        self.sent = []
        self.reading = Reading(self.sent.append, has_group=True)

    def test_credit_goes_back_once_all_records_of_a_response_are_handled(self):
        self.reading.on_response(records(0, 1, credit=77))
        self.reading.take(1)
        self.reading.take(1)
        self.assertEqual(self.sent, [])

        self.assertEqual(self.reading.take(1), [])
        self.assertEqual(self.sent, [log.SubscribeRequest(credit_bytes=77)])

    def test_packed_records_are_those_that_the_broker_has_packed(self):
        """SubscribeRecordPackerTest has the same bytes."""
        trace, time_ms = {"key": "trace", "value": b"7"}, 2**40 + 3
        packed = log.PackedRecords(
            runs=[
                {**PARTITION, "count": 2},
                {"topic": "orders", "partition": 1, "count": 1},
                {"topic": "returns", "partition": 1, "count": 1},
            ],
            entries=bytes.fromhex("""
                0500000000000000 0300000000010000 01000000 03000000 01000000
                0000008001000000 ffffffffffffffff 00000000 ffffffff 00000000
                0000000000000000 0300000000010000 ffffffff 00000000 02000000
                0900000000000000 0300000000010000 ffffffff 03000000 00000000"""),
            contents=b"konetwo",
            headers=[trace, {"key": "flag"}, trace],
        )
        self.reading.on_response(log.SubscribeResponse(packed_records=packed))

        taken = self.reading.take(9)

        expected = [
            Record("orders", 0, 5, b"k", b"one", (("trace", b"7"),), time_ms),
            Record("orders", 0, 2**32 + 2**31, b"", None, (), -1),
            Record("orders", 1, 0, None, b"", (("flag", None), ("trace", b"7")), time_ms),
            Record("returns", 1, 9, None, b"two", (), time_ms),
        ]
        self.assertEqual(taken, expected)
        self.assertRaises(dataclasses.FrozenInstanceError, setattr, taken[0], "offset", 6)

    def test_a_fast_reader_commits_ten_times_a_second_and_not_after_each_response(self):
        for offset in range(64):
            self.reading.on_response(records(offset))
            self.reading.take(1, offset / 128)
            self.reading.advance(("orders", 0), offset + 1)

        self.assertEqual([each for each in self.sent if each.HasField("commit")], [commit(each) for each in (1, 14, 27, 40, 53)])

    def test_a_batch_joins_the_small_responses_that_wait(self):
        for offset in range(4):
            self.reading.on_response(records(offset))

        self.assertEqual([each.offset for each in self.reading.take(3)], [0, 1, 2])
        self.assertEqual(self.sent, [])
        self.assertEqual([each.offset for each in self.reading.take(3)], [3])
        self.assertEqual(sum(each.credit_bytes for each in self.sent), 300)

    def test_a_batch_joins_neither_large_responses_nor_two_memberships(self):
        for offset, (credit, membership) in enumerate([(2 << 20, "1:a"), (100, "1:a"), (100, "2:a")]):
            response = records(offset, credit=credit)
            response.membership = membership
            self.reading.on_response(response)

        taken = [(len(self.reading.take(9)), self.reading.membership) for _ in range(3)]

        self.assertEqual(taken, [(1, "1:a"), (1, "1:a"), (1, "2:a")])

    def test_the_window_grows_only_for_a_fast_application_that_has_to_wait(self):
        def window_mib(seconds_for_a_mib, buffered):
            sent = []
            reading = Reading(sent.append, False, GrowingCredit())
            for step in range(100):
                reading.on_response(records(step, credit=1 << 20))
                for _ in range(2 if not buffered else 1):
                    reading.take(1, step * seconds_for_a_mib)
            return 1 + sum((each.credit_bytes >> 20) - 1 for each in sent)

        self.assertEqual([window_mib(0.06, False), window_mib(2.0, False), window_mib(0.06, True)], [16, 1, 1])

    def test_a_revoked_partition_is_committed_and_released_and_its_credit_goes_back(self):
        self.reading.on_response(records(0, 1, credit=77))
        self.reading.on_response(records(5, partition=1))
        self.reading.take(1)
        self.reading.advance(("orders", 0), 1)

        self.reading.on_response(log.SubscribeResponse(revoked=[PARTITION]))

        self.assertEqual([each.offset for each in self.reading.take(9)], [5])
        release = log.SubscribeRequest(release={"partitions": [PARTITION]})
        self.assertEqual(self.sent, [commit(1), release, log.SubscribeRequest(credit_bytes=77)])

    def test_a_lost_partition_is_not_committed(self):
        self.reading.advance(("orders", 0), 1)
        self.reading.on_response(log.SubscribeResponse(lost=[PARTITION]))
        self.reading.commit()

        self.assertEqual(self.sent, [])

    def test_a_commit_that_may_succeed_later_is_sent_again(self):
        self.reading.advance(("orders", 0), 1)
        self.reading.commit()
        failure = common.Failure(code="ERROR_CODE_NOT_COORDINATOR")
        self.reading.on_response(log.SubscribeResponse(committed=[{**PARTITION, "offset": 1, "failure": failure}]))
        self.reading.commit()

        self.assertEqual(self.sent, [commit(1), commit(1)])

    def test_a_commit_for_a_deleted_topic_does_not_end_the_reading_of_the_others(self):
        def refuse(code):
            failure = common.Failure(code=f"ERROR_CODE_{code}")
            self.reading.on_response(log.SubscribeResponse(committed=[{**PARTITION, "offset": 1, "failure": failure}]))

        self.reading.advance(("orders", 0), 1)
        self.reading.commit()
        refuse("UNKNOWN_TOPIC")
        self.reading.commit()

        self.assertEqual(self.sent, [commit(1)])
        self.assertEqual(self.reading.commit_failure.code, "UNKNOWN_TOPIC")
        self.assertRaises(LograftError, refuse, "GROUP_AUTHORIZATION_FAILED")


def sends(response):
    def script(requests):
        next(requests, None)
        yield response
        list(requests)

    return script


def dies_at_the_credit(requests):
    next(requests)
    yield records(0, 1)
    next(requests)
    raise death()


class SubscriptionTest(unittest.TestCase):
    def test_the_record_at_which_the_loop_is_left_is_not_committed(self):
        connection = ScriptedConnection(sends(records(0, 1, 2)))
        with_group = Subscription(connection, log.SubscribeRequest.Start(topics=["orders"], group="billing"))

        for record in with_group:
            if record.offset == 2:
                break
        with_group.close()

        self.assertEqual([each for each in connection.links[0].requests if each.HasField("commit")][-1], commit(2))

    def test_each_partition_of_a_response_is_committed_up_to_its_last_handled_record(self):
        places = [("orders", 0, 0), ("orders", 0, 1), ("orders", 1, 5), ("returns", 1, 7), ("orders", 1, 6), ("orders", 1, 7)]
        mixed = [{"topic": topic, "partition": partition, "offset": offset} for topic, partition, offset in places]
        connection = ScriptedConnection(sends(log.SubscribeResponse(records=mixed)))
        with_group = Subscription(connection, log.SubscribeRequest.Start(topics=["orders", "returns"], group="billing"))

        for record in with_group:
            if (record.topic, record.partition, record.offset) == places[-1]:
                break
        with_group.close()

        committed = {(at.topic, at.partition): at.offset for each in connection.links[0].requests for at in each.commit.positions}
        self.assertEqual(committed, {("orders", 0): 2, ("orders", 1): 7, ("returns", 1): 8})

    def test_a_loop_calls_no_function_of_the_package_for_most_records(self):
        connection = ScriptedConnection(sends(records(*range(1000))))
        loop = iter(Subscription(connection, log.SubscribeRequest.Start(topics=["orders"], group="billing")))
        calls = []

        with mock.patch("lograft._subscription.time", monotonic=float):
            next(loop)
            sys.setprofile(lambda frame, event, _: event == "call" and calls.append(frame.f_code.co_name))
            try:
                taken = list(itertools.islice(loop, 999))
            finally:
                sys.setprofile(None)
            loop.close()

        self.assertEqual(len(taken), 999)
        self.assertLess(len([each for each in calls if each not in ("_iterate", "_following")]), 100)

    def test_a_second_loop_is_refused_and_leaves_the_first_as_it_is(self):
        connection = ScriptedConnection(sends(records(0, 1)))
        with_group = Subscription(connection, log.SubscribeRequest.Start(topics=["orders"], group="billing"))

        with mock.patch("lograft._subscribe_stream.SubscribeStream.await_commits"):
            for _ in with_group:
                self.assertRaisesRegex(ValueError, "read only once", with_group.process, print)
                self.assertRaisesRegex(ValueError, "not called in a loop", with_group.poll)
                with_group.commit()
                break
        with_group.close()

        self.assertEqual([each for each in connection.links[0].requests if each.HasField("commit")][-1:], [commit(1)])

    def test_the_end_is_polled_once_and_one_loop_runs_in_either_order(self):
        for calls in ([Subscription.poll, list], [list, Subscription.poll]):
            with self.subTest(calls=calls):
                stopped = Subscription(ScriptedConnection(), log.SubscribeRequest.Start(topics=["orders"]))
                stopped.stop()

                self.assertEqual([call(stopped) for call in calls], [[], []])

                self.assertRaisesRegex(ValueError, "has ended", stopped.poll)
                self.assertRaisesRegex(ValueError, "read only once", list, stopped)

    def test_without_a_group_the_next_stream_begins_after_the_last_handled_record(self):
        connection = ScriptedConnection(dies_at_the_credit, sends(records(2)))
        alone = Subscription(connection, log.SubscribeRequest.Start(topics=["orders"]))

        offsets = []
        for record in alone:
            offsets.append(record.offset)
            if record.offset == 2:
                alone.stop()

        self.assertEqual(offsets, [0, 1, 2])
        self.assertEqual(list(connection.links[1].requests[0].start.positions), list(commit(2).commit.positions))

    def test_without_a_group_the_next_stream_names_the_first_id_of_a_topic_that_was_missing_meanwhile(self):
        connection = ScriptedConnection(dies_at_the_credit, sends(records(2)))
        first, missing = described("orders", 1), described("orders", failure={"code": "ERROR_CODE_UNKNOWN_TOPIC"})
        first.topic_id = b"first"
        for link, topic in zip(connection.links, [first, missing], strict=True):
            link.call = lambda method, request, response, timeout, topic=topic: response(topics=[topic])
        alone = Subscription(connection, log.SubscribeRequest.Start(topics=["orders"]))

        for record in alone:
            if record.offset == 2:
                alone.stop()

        self.assertEqual(dict(connection.links[1].requests[0].start.topic_ids), {"orders": b"first"})

    def transform(self, *codes):
        """Transforms with one stream for each code. Its transaction fails with that code, or is the last one for None."""
        connection = ScriptedConnection(*(sends(records(0)) for _ in codes))
        with_group = Subscription(connection, log.SubscribeRequest.Start(topics=["orders", "returns"], group="billing"))
        left = list(codes)

        def transact(method, request, response, timeout):
            if code := left.pop(0):
                raise LograftError(code, "planted")
            with_group.stop()
            return response()

        for link in connection.links:
            link.call = transact
        with_group.transform("billing-1", lambda record: [])
        self.assertEqual(left, [])

    def transaction_sizes(self, seconds_per_record):
        """Transforms a backlog of 15 records, on a clock that only the function advances."""
        connection = ScriptedConnection(sends(records(*range(15))))
        with_group = Subscription(connection, log.SubscribeRequest.Start(topics=["orders"], group="billing"))
        handled, sizes = [], []

        def transact(method, request, response, timeout):
            self.assertEqual(request.commits[0].offset, len(handled))
            sizes.append(len(handled) - sum(sizes))
            if len(handled) == 15:
                with_group.stop()
            return response()

        connection.links[0].call = transact
        with mock.patch("lograft._subscription.time") as clock, mock.patch("lograft._stage.time", clock):
            clock.monotonic = lambda: len(handled) * seconds_per_record
            with_group.transform("billing-1", lambda record: handled.append(record) or [], max_records=6)
        return sizes

    def test_transform_takes_few_records_for_a_slow_function_so_that_it_can_release_partitions_in_time(self):
        self.assertEqual(self.transaction_sizes(0.25), [1, 2, 4, 4, 4])
        self.assertEqual(self.transaction_sizes(20), [1] * 15)

    def test_transform_grows_step_by_step_to_max_records_for_a_fast_function(self):
        self.assertEqual(self.transaction_sizes(0), [1, 2, 4, 6, 2])

    def test_a_short_and_fast_batch_does_not_shrink_the_next_transaction(self):
        self.assertEqual(records_per_transaction(500, 1, 0.001), 500)

    def test_transform_goes_on_after_one_of_its_topics_is_deleted(self):
        self.transform("UNKNOWN_TOPIC", None)

    def test_transform_raises_if_the_next_stream_misses_a_topic_too(self):
        self.assertRaisesRegex(LograftError, "UNKNOWN_TOPIC", self.transform, "UNKNOWN_TOPIC", "UNKNOWN_TOPIC")

    def resumed_after(self, topic):
        """Reads without a group, reconnects to a topic with this description, and returns the new stream's start."""
        connection = ScriptedConnection(dies_at_the_credit, sends(records(2)))
        connection.links[1].call = lambda method, request, response, timeout: response(topics=[topic])
        alone = Subscription(connection, log.SubscribeRequest.Start(topics=["orders"], offset_reset="OFFSET_RESET_LATEST"))
        for record in alone:
            if record.offset == 2:
                alone.stop()
        return connection.links[1].requests[0].start

    def test_without_a_group_the_broker_is_told_the_first_id_of_a_recreated_topic(self):
        recreated = described("orders", 1)
        recreated.topic_id = b"another"

        self.assertEqual(dict(self.resumed_after(recreated).topic_ids), {"orders": described("orders", 1).topic_id})

    def test_without_a_group_a_partition_that_was_added_between_two_streams_is_read_from_its_start(self):
        positions = self.resumed_after(described("orders", 1, 1)).positions

        self.assertEqual({(each.partition, each.offset) for each in positions}, {(0, 2), (1, 0)})
