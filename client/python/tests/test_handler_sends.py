"""A record is confirmed only after its handler has returned, and what the handler has published is written."""

import asyncio
import contextlib
import threading
import unittest
from unittest import mock

from fake_broker import FakeBroker
from fakes import ScriptedConnection
from readers import by_polls, in_a_loop
from test_liveness import ASSIGNED, STARTED, WAIT, serves
from test_positions import REVOKED
from test_publisher import answers
from test_subscription import records

from lograft import Cluster, LograftError, aio


def result_of(record):
    return "refused" if record.offset == 3 else str(record.offset)


WAYS_TO_READ = {
    "loop": in_a_loop,
    "poll": by_polls,
    "process": lambda orders, handle: orders.process(handle),
    "process_batches": lambda orders, handle: orders.process_batches(lambda each: handle(*each), max_records=1),
    "transform": lambda orders, handle: orders.transform(lambda each: handle(each) or [], max_records=1),
}


class HandlerSendsTest(unittest.IsolatedAsyncioTestCase):
    def connect(self):
        self.broker = FakeBroker()
        self.cluster = self.broker.connect()
        self.addCleanup(self.close, self.cluster)
        return self.cluster

    def close(self, cluster):
        with contextlib.suppress(LograftError):
            cluster.close()

    def subscribe(self):
        return self.connect().subscribe("orders", group="billing", until_end=True)

    def publish(self, record):
        self.cluster.publish("results", result_of(record))

    def test_a_group_ends_before_the_record_whose_send_has_failed(self):
        for name, read in WAYS_TO_READ.items():
            with self.subTest(name):
                self.assertRaisesRegex(LograftError, "RECORD_TOO_LARGE", read, self.subscribe(), self.publish)
                self.assertEqual(self.broker.committed, 3)

    def test_a_failure_that_the_handler_has_seen_is_its_own_business(self):
        def flush(_):
            with contextlib.suppress(LograftError):
                self.cluster.flush()

        for look in lambda sent: sent.exception(), lambda sent: sent.add_done_callback(lambda done: done.exception()), flush:
            for record in self.subscribe():
                look(self.cluster.publish("results", result_of(record)))
            self.assertEqual(self.broker.committed, 6)

    def test_a_late_look_or_a_callback_that_raises_does_not_excuse_a_failure(self):
        def look_later(record):
            sent.append(self.cluster.publish("results", result_of(record)))
            if record.offset == 5:
                self.broker.may_write.set()
                sent[3].exception()

        def crash(record):
            self.cluster.publish("results", result_of(record)).add_done_callback(lambda done: done.result())
            self.broker.may_write.set()

        for handle in look_later, crash:
            orders, sent = self.subscribe(), []
            self.broker.may_write.clear()
            self.assertRaisesRegex(LograftError, "RECORD_TOO_LARGE", orders.process, handle)
            self.assertEqual(self.broker.committed, 3)

    async def test_the_send_of_a_task_counts_unless_the_handler_gets_its_failure(self):
        async def forgets(record, seconds):
            tasks.append(asyncio.create_task(cluster.publish("results", result_of(record))))
            if seconds:
                await asyncio.sleep(seconds)

        async def gathers(record):
            await asyncio.gather(cluster.publish("results", result_of(record)), return_exceptions=True)

        for handle, committed in (lambda each: forgets(each, 0), 3), (lambda each: forgets(each, 0.02), 3), (gathers, 6):
            cluster, tasks = aio.Cluster(self.connect()), []
            with contextlib.suppress(LograftError):
                async for record in cluster.subscribe("orders", group="billing", until_end=True):
                    await handle(record)
            await asyncio.gather(*tasks, return_exceptions=True)
            self.assertEqual(self.broker.committed, committed)

    def test_the_next_record_does_not_wait_for_the_sends_but_a_commit_does(self):
        orders = self.subscribe()
        self.broker.may_write.clear()
        for record in orders:
            self.cluster.publish("results", "x")
            if record.offset == 5:
                self.assertEqual(self.broker.committed, 0)
                threading.Timer(0.05, self.broker.may_write.set).start()
                orders.commit()
                self.assertEqual((self.broker.committed, len(self.broker.written)), (6, 6))

    def test_only_so_many_records_wait_for_their_sends(self):
        orders = self.subscribe()
        self.broker.may_write.clear()
        with mock.patch("lograft._handled_offsets._WAITING_MAX", 2):
            for _ in range(2):
                orders.poll(WAIT, 1)
                self.cluster.publish("results", "x")
            self.assertEqual(orders.poll(0.05, 1), [])
            self.broker.may_write.set()
            self.assertEqual(orders.poll(WAIT, 1)[0].offset, 2)

    def test_a_revoked_partition_is_released_after_the_sends_and_their_commit(self):
        is_handled = threading.Event()

        def late(requests):
            is_revoked.wait()
            yield from answers()(requests)

        def revokes(requests):
            yield from (STARTED, ASSIGNED, records(0))
            is_handled.wait()
            yield from serves(REVOKED, on_request=lambda request: orders.stop() if request.HasField("release") else None)(
                requests
            )

        is_revoked, connection = threading.Event(), ScriptedConnection(revokes, late)
        with Cluster(connection, 600.0) as cluster:
            orders = cluster.subscribe(
                "orders", group="billing", on_revoke=lambda _: threading.Timer(0.05, is_revoked.set).start()
            )
            for _ in orders:
                cluster.publish("results", "x")
                is_handled.set()
        kinds = [each.WhichOneof("message") for each in connection.links[0].requests]
        self.assertEqual([each for each in kinds if each in ("commit", "release")], ["commit", "release"])

    def test_the_send_of_another_thread_does_not_count(self):
        for record in self.subscribe():
            other = threading.Thread(target=self.publish, args=[record])
            other.start()
            other.join()
        self.assertEqual(self.broker.committed, 6)

    def test_a_list_whose_handler_fails_is_delivered_again(self):
        def save(records):
            orders.commit()
            if records[-1].offset >= 3:
                raise OSError("the database is down")
            saved.extend(records)

        orders, saved = self.subscribe(), []
        self.assertRaises(OSError, orders.process_batches, save, max_records=3)
        self.assertEqual((len(saved), self.broker.committed), (3, 3))

    def test_a_handler_may_be_async_and_may_close(self):
        async def handle(record):
            await asyncio.sleep(0)
            handled.append(record.offset)

        handled = []
        self.subscribe().process(handle)
        self.assertEqual(handled, list(range(6)))

        async def close(_):
            self.cluster.close(WAIT)

        for closes in close, lambda _: self.cluster.close(WAIT):
            with self.assertNoLogs("lograft", "WARNING"):
                self.subscribe().process(closes)
            self.assertEqual(self.broker.committed, 1)

    def test_a_stage_without_an_id_chooses_its_own(self):
        for _ in range(2):
            self.subscribe().transform(lambda _: [])
            (chosen,) = {each.transactional_id for each in self.broker.transactions}
            self.assertRegex(chosen, "^billing-[0-9a-f-]{36}$")

    def assert_retried(self):
        self.assertEqual(self.broker.settled, {0: "ACK", 1: "ACK", 2: "ACK", 3: "RETRY", 4: "ACK", 5: "ACK"})

    def test_a_worker_retries_the_record_whose_send_has_failed(self):
        def handle(delivery):
            self.publish(delivery.record)
            if delivery.record.offset == 5:
                worker.stop()

        worker = self.connect().queue("jobs")
        worker.process(handle)
        self.assert_retried()
        self.cluster.close()  # The queue has dealt with the failure, so closing does not raise it.

    async def test_an_async_worker_does_so_too(self):
        async def handle(delivery):
            await asyncio.gather(cluster.send("results", result_of(delivery.record)))
            if delivery.record.offset == 5:
                worker.stop()

        cluster = aio.Cluster(self.connect())
        worker = cluster.queue("jobs")
        await worker.process(handle)
        self.assert_retried()

    async def test_async_readers_end_before_the_record_whose_send_has_failed(self):
        async def loop(orders):
            async for record in orders:
                await handle(record)

        async def poll(orders):
            while not orders.has_ended:
                for record in await asyncio.wait_for(orders.poll(WAIT, 1), WAIT):
                    await handle(record)

        async def handle(record):
            await cluster.send("results", result_of(record))

        for read in loop, poll, lambda orders: orders.process(handle):
            cluster = aio.Cluster(self.connect())
            with self.subTest(read), self.assertRaisesRegex(LograftError, "RECORD_TOO_LARGE"):
                await read(cluster.subscribe("orders", group="billing", until_end=True))
            self.assertEqual(self.broker.committed, 3)

    async def test_an_async_list_is_confirmed_by_its_handlers_return_alone(self):
        async def save(records):
            await cluster.close()
            if fails:
                raise OSError("the database is down")

        for fails in False, True:
            cluster = aio.Cluster(self.connect())
            with self.assertRaises(OSError) if fails else contextlib.nullcontext():
                await cluster.subscribe("orders", group="billing").process_batches(save, max_records=3)
            await cluster.close()
            self.assertEqual(self.broker.committed, 0 if fails else 3)
