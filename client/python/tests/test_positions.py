"""Seeks, pauses, rebalance callbacks and reads that end."""

import asyncio
import threading
import time
import unittest

from fakes import ScriptedConnection, death
from test_liveness import ASSIGNED, STARTED, WAIT, SubscribingTest, serves
from test_subscription import PARTITION, records

from lograft import Cluster, LograftError, aio
from lograft._reading import Callbacks, Reading
from lograft._records import epoch_ms
from lograft.v1 import log_service_pb2 as log

ORDERS = ("orders", 0)
AT_END = log.SubscribeResponse(at_end=True)
REVOKED = log.SubscribeResponse(revoked=[PARTITION])


def sought(offset):
    return log.SubscribeResponse(sought=[{**PARTITION, "offset": offset}])


def answers_seeks(request):
    for target in request.seek.targets:
        yield from (sought(target.offset), records(target.offset))


def fences(*responses):
    def script(requests):
        yield from (STARTED, ASSIGNED, records(0), *responses)
        for request in requests:
            if request.HasField("commit"):
                yield log.SubscribeResponse(committed=[{**PARTITION, "failure": {"code": "ERROR_CODE_ILLEGAL_GENERATION"}}])

    return script


class TimeTest(unittest.TestCase):
    def test_a_number_that_is_plausible_only_in_another_unit_is_refused(self):
        for number in (time.time(), time.time_ns(), 20260131120000):
            with self.subTest(number), self.assertRaisesRegex(ValueError, "milliseconds since 1970"):
                epoch_ms(number)
        self.assertEqual([epoch_ms(0), epoch_ms(1769860800123)], [0, 1769860800123])


class PauseTest(unittest.TestCase):
    def setUp(self):
        self.sent, self.lost = [], []
        self.reading = Reading(self.sent.append, True, callbacks=Callbacks(on_lost=self.lost.append))
        self.reading.on_response(ASSIGNED)

    def kinds(self):
        return [each.WhichOneof("message") for each in self.sent]

    def test_a_pause_seeks_back_to_the_first_dropped_record(self):
        self.reading.on_response(records(0, 1, 2))
        self.reading.take(1)
        self.reading.pause({ORDERS})
        self.reading.on_response(records(3))

        self.assertEqual(self.reading.take(9), [])
        self.assertEqual(self.kinds(), ["pause", "seek", "credit_bytes", "credit_bytes"])
        self.assertEqual(self.sent[1].seek.targets[0].offset, 1)

    def test_records_that_cross_a_pause_are_not_skipped(self):
        self.reading.pause({ORDERS})
        self.reading.on_response(records(5))

        self.assertEqual((self.reading.take(9), self.sent[1].seek.targets[0].offset), ([], 5))

    def test_a_paused_partition_that_is_lost_and_assigned_again_is_resumed(self):
        self.reading.pause({ORDERS})
        self.reading.on_response(log.SubscribeResponse(lost=[PARTITION]))
        self.reading.on_response(ASSIGNED)

        self.assertEqual((self.kinds(), self.lost), (["pause", "resume"], [[ORDERS]]))

    def test_only_the_answer_to_the_last_seek_lets_records_and_the_end_through(self):
        for offset in 3, 8:
            self.reading.seek({ORDERS: log.SubscribeRequest.SeekTarget(offset=offset)})
        for response in records(0), AT_END, sought(3), records(3), AT_END, sought(8), records(8):
            self.reading.on_response(response)

        self.assertEqual([each.offset for each in self.reading.take(9) + self.reading.take(9)], [8])
        self.assertFalse(self.reading.is_at_end)

    def test_a_partition_that_is_taken_away_cancels_the_end(self):
        for taken in REVOKED, log.SubscribeResponse(lost=[PARTITION]):
            for response in ASSIGNED, AT_END, taken:
                self.reading.on_response(response)
            self.assertFalse(self.reading.is_at_end)
            self.reading.on_response(AT_END)
            self.assertTrue(self.reading.is_at_end)


class PositionsTest(SubscribingTest):
    def committed(self):
        return [each.positions[0].offset for each in self.sent("commit")]

    def test_a_record_to_which_the_loop_seeks_back_is_not_committed(self):
        orders = self.subscribe(serves(STARTED, ASSIGNED, records(0, 1, 2), on_request=answers_seeks))
        orders.poll(WAIT)
        orders.seek("orders", 0, 1)

        self.assertEqual([each.offset for each in orders.poll(WAIT)], [1])
        orders.close()
        self.assertEqual(self.committed(), [1])

    def test_without_a_group_a_seek_and_a_pause_outlast_the_stream(self):
        def dies_at_the_seek(requests):
            yield from (STARTED, ASSIGNED)
            next(each for each in requests if each.HasField("seek"))
            raise death()

        calls = []
        second = serves(STARTED, ASSIGNED, on_request=lambda request: orders.stop() if request.HasField("seek") else None)
        orders = self.subscribe(dies_at_the_seek, second, group=None, on_assign=calls.append)
        orders.pause()
        orders.seek("orders", 0, 4)
        orders.poll(WAIT)

        self.assertEqual((len(self.sent("pause", link=1)), self.sent("seek", link=1)[0].targets[0].offset), (1, 4))
        self.assertEqual(calls, [[ORDERS]])

    def test_a_commit_in_on_revoke_leaves_out_the_record_at_which_the_loop_was_left(self):
        calls = []
        broker = serves(STARTED, ASSIGNED, records(0, 1))
        orders = self.subscribe(broker, on_revoke=lambda partitions: calls.append(partitions) or orders.commit())
        for record in orders:
            if record.offset == 1:
                break

        self.assertEqual((calls, self.committed()), ([[ORDERS]], [1]))

    def test_a_read_ends_at_the_end_or_when_it_is_idle(self):
        self.assertEqual(len(list(self.subscribe(serves(STARTED, ASSIGNED, records(0, 1), AT_END), until_end=True))), 2)
        self.assertEqual(self.committed()[-1], 2)
        self.assertEqual(len(list(self.subscribe(serves(STARTED, ASSIGNED, records(0)), idle_timeout=0.3))), 1)

    def test_a_loop_that_ignores_the_end_of_its_polls_does_not_spin(self):
        orders = self.subscribe(serves(STARTED, ASSIGNED, AT_END), until_end=True)
        self.assertEqual(orders.poll(WAIT), [])
        self.assertRaisesRegex(ValueError, "has ended", orders.poll)

    def test_a_commit_after_an_empty_poll_needs_no_stream(self):
        def dies(requests):
            raise death()
            yield

        orders = self.subscribe(dies, serves(STARTED, ASSIGNED, records(0), AT_END), until_end=True)
        self.assertRaises(ValueError, orders.commit)
        while orders._stream or not self.connection.avoided:
            orders.poll(0)
        orders.commit()
        while not orders.has_ended:
            orders.poll(WAIT)
            orders.commit()

    def test_the_error_of_a_callbacks_own_call_reaches_the_application(self):
        def fails(partitions):
            raise LograftError("REQUEST_TIMED_OUT", "the callback's own")

        for name in "on_assign", "on_revoke", "on_lost":
            with self.subTest(name), self.assertRaisesRegex(LograftError, "callback's own"):
                first = serves(STARTED, ASSIGNED, log.SubscribeResponse(lost=[PARTITION]), ASSIGNED, REVOKED)
                self.subscribe(first, serves(STARTED, records(0)), **{name: fails}).poll(WAIT)

    def test_a_fenced_commit_in_on_revoke_joins_again(self):
        def on_revoke(partitions):
            orders._reading.advance(ORDERS, 1)
            orders.commit()

        lost = []
        orders = self.subscribe(fences(REVOKED), fences(), on_revoke=on_revoke, on_lost=lost.append)
        while not lost:
            orders.poll(0.01)

        self.assertTrue(orders.poll(WAIT))
        with self.assertLogs("lograft", "WARNING"):
            orders.close()

    def test_closing_after_the_stream_has_failed_calls_on_lost(self):
        is_handling, revoked, lost = threading.Event(), [], []

        def dies(requests):
            yield from (STARTED, ASSIGNED, records(0))
            is_handling.wait()
            raise death()

        orders = self.subscribe(dies, on_revoke=revoked.append, on_lost=lost.append)
        orders.poll(WAIT)
        with self.assertLogs("lograft", "WARNING") as logs:
            is_handling.set()
            while not logs.output:
                time.sleep(0.005)
        orders.close()

        self.assertEqual((revoked, lost), ([], [[ORDERS]]))


class AsyncPositionsTest(unittest.IsolatedAsyncioTestCase):
    async def test_another_task_may_pause_resume_and_seek_while_the_loop_waits(self):
        is_assigned = asyncio.Event()
        connection = ScriptedConnection(serves(STARTED, ASSIGNED, on_request=answers_seeks))
        async with aio.Cluster(Cluster(connection, 600.0)) as cluster:
            orders = cluster.subscribe("orders", group="billing", on_assign=lambda _: is_assigned.set())
            first = asyncio.ensure_future(anext(aiter(orders)))
            await is_assigned.wait()
            await asyncio.sleep(0.01)
            for call in orders.pause, orders.resume, orders.commit, lambda: orders.seek(*ORDERS, 7):
                await asyncio.wait_for(call(), WAIT)

            self.assertEqual((await first).offset, 7)

    async def test_a_commit_after_the_poll_of_a_closed_subscription_returns(self):
        async with aio.Cluster(Cluster(ScriptedConnection(serves(STARTED, ASSIGNED)), 600.0)) as cluster:
            orders = cluster.subscribe("orders", group="billing")
            await orders.poll(0)
        await orders.poll(0)
        await orders.commit()

    async def test_a_callback_may_await_a_seek(self):
        async def on_assign(partitions):
            await orders.seek(*partitions[0], 7)

        connection = ScriptedConnection(serves(STARTED, ASSIGNED, records(0), on_request=answers_seeks))
        async with aio.Cluster(Cluster(connection, 600.0)) as cluster:
            orders = cluster.subscribe(["orders"], group="billing", on_assign=on_assign)
            self.assertEqual([each.offset for each in await orders.poll(WAIT)], [7])

    async def test_the_records_of_a_cancelled_poll_are_not_committed_and_come_again(self):
        is_polling, is_cancelled = threading.Event(), threading.Event()

        def late(requests):
            is_polling.set()
            is_cancelled.wait()
            yield from serves(STARTED, ASSIGNED, records(0, 1))(requests)

        connection = ScriptedConnection(late)
        async with aio.Cluster(Cluster(connection, 600.0)) as cluster:
            orders = cluster.subscribe("orders", group="billing")
            poll = asyncio.create_task(orders.poll(WAIT))
            await asyncio.to_thread(is_polling.wait)
            poll.cancel()
            await asyncio.wait([poll])
            is_cancelled.set()
            await orders.commit()

            self.assertEqual([each.offset for each in await orders.poll(WAIT)], [0, 1])
        self.assertFalse(any(each.HasField("commit") for each in connection.links[0].requests))

    async def test_a_cancelled_poll_does_not_use_up_the_empty_one_at_the_end(self):
        is_polling, is_cancelled = threading.Event(), threading.Event()

        def late(requests):
            is_polling.set()
            is_cancelled.wait()
            yield from serves(STARTED, ASSIGNED, AT_END)(requests)

        async with aio.Cluster(Cluster(ScriptedConnection(late), 600.0)) as cluster:
            orders = cluster.subscribe("orders", group="billing", until_end=True)
            poll = asyncio.create_task(orders.poll(WAIT))
            await asyncio.to_thread(is_polling.wait)
            poll.cancel()
            await asyncio.wait([poll])
            self.assertFalse(orders.has_ended)
            is_cancelled.set()

            self.assertEqual(await orders.poll(WAIT), [])
