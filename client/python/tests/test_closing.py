"""Closing a cluster whose handlers still run, and then publish."""

import asyncio
import functools
import signal
import threading
import time
import unittest

from fakes import ScriptedConnection
from test_liveness import ASSIGNED, STARTED, WAIT, serves
from test_publisher import answers
from test_subscription import records

from lograft import Cluster, aio
from lograft.v1 import log_service_pb2 as log

ORDERS = serves(STARTED, ASSIGNED, records(0, 1))


def jobs(requests):
    yield log.WorkResponse(deliveries=[log.WorkDelivery(id=1, attempt=1)])
    list(requests)


class ClosingTest(unittest.IsolatedAsyncioTestCase):
    def connect(self, script):
        self.connection = ScriptedConnection(script, answers())
        self.cluster = Cluster(self.connection, 600.0)
        self.written = []
        self.addCleanup(signal.signal, signal.SIGUSR1, signal.signal(signal.SIGUSR1, lambda *_: self.cluster.close()))
        return self.cluster

    def handler(self, close):
        def handle(_):
            close()
            self.connection.closed.wait(WAIT)
            time.sleep(0.05)
            self.written.append(self.cluster.publish("results", "x").result())

        return handle

    def ways_to_close(self):
        return {
            "handler": lambda: self.cluster.close(),
            "signal": lambda: signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1),
            "thread": lambda: threading.Thread(target=self.cluster.close).start(),
        }.items()

    def assert_finished(self):
        self.assertEqual(len(self.written), 1)
        self.cluster._publisher._thread.join(WAIT)
        self.assertRaisesRegex(ValueError, "closed", self.cluster.publish, "results", "x")

    def committed(self):
        return [at.offset for each in self.connection.links[0].requests for at in each.commit.positions]

    def test_a_queue_handler_finishes(self):
        for way, close in self.ways_to_close():
            with self.subTest(way):
                self.connect(jobs).queue("jobs").process(self.handler(close))
                self.assert_finished()

    def test_the_current_record_of_a_loop_finishes_and_is_committed(self):
        for way, close in list(self.ways_to_close())[1:]:
            with self.subTest(way):
                for record in self.connect(ORDERS).subscribe("orders", group="billing"):
                    self.handler(close)(record)
                self.assert_finished()
                self.assertEqual(self.committed(), [1])

    def test_a_polled_list_finishes_after_a_signal(self):
        orders = self.connect(ORDERS).subscribe("orders", group="billing")
        while not orders.has_ended:
            if polled := orders.poll():
                self.handler(dict(self.ways_to_close())["signal"])(polled)
        self.assert_finished()
        self.assertEqual(self.committed(), [2])

    def test_a_signal_handler_need_not_be_a_plain_function(self):
        orders = self.connect(ORDERS).subscribe("orders", group="billing")
        signal.signal(signal.SIGUSR1, functools.partial(lambda cluster, number, frame: cluster.close(), self.cluster))
        for _ in orders:
            signal.raise_signal(signal.SIGUSR1)

        self.assertEqual(self.committed(), [1])

    def test_a_loop_that_closes_the_cluster_leaves_at_once_without_its_current_record(self):
        for close in lambda: self.cluster.close(), lambda: signal.getsignal(signal.SIGUSR1)(signal.SIGUSR1, None):
            orders = self.connect(ORDERS).subscribe("orders", group="billing")
            for record in orders:
                if record.offset == 1:
                    close()
                    self.assertTrue(orders.has_ended)
                    self.assertRaises(ValueError, orders.commit)
            self.assertEqual(self.committed(), [1])

    def test_two_loops_that_close_the_cluster_do_not_wait_for_each_other(self):
        cluster, both = Cluster(ScriptedConnection(ORDERS, ORDERS), 600.0), threading.Barrier(2)

        def read():
            for _ in cluster.subscribe("orders", group="billing"):
                both.wait(WAIT)
                cluster.close(WAIT)
                both.wait(WAIT)

        other = threading.Thread(target=read)
        with self.assertNoLogs("lograft", "WARNING"):
            other.start()
            read()
            other.join()

    def test_a_kept_iterator_does_not_keep_the_membership(self):
        orders = self.connect(ORDERS).subscribe("orders", group="billing")
        iterator = iter(orders)
        next(iterator), next(iterator)
        self.cluster.close()

        self.assertEqual((orders.has_ended, self.committed()), (True, [1]))

    async def test_a_task_that_closes_the_cluster_leaves_at_once_without_its_current_record(self):
        cluster = aio.Cluster(self.connect(ORDERS))
        orders = cluster.subscribe("orders", group="billing")
        iterator = aiter(orders)
        await anext(iterator), await anext(iterator)
        await cluster.close()

        self.assertTrue(orders.has_ended)
        self.assertEqual(([each async for each in iterator], self.committed()), ([], [1]))

    async def test_a_signal_that_interrupts_an_async_loop_lets_its_record_finish(self):
        cluster, closing = aio.Cluster(self.connect(ORDERS)), []
        signal.signal(signal.SIGUSR1, lambda *_: closing.append(asyncio.create_task(cluster.close())))
        async for _ in cluster.subscribe("orders", group="billing"):
            signal.raise_signal(signal.SIGUSR1)
            await asyncio.sleep(0.05)
        await closing[0]

        self.assertEqual(self.committed(), [1])

    def test_the_timeout_ends_the_wait_for_a_handler_that_hangs(self):
        has_begun, may_end = threading.Event(), threading.Event()
        self.addCleanup(may_end.set)
        worker = self.connect(jobs).queue("jobs")
        threading.Thread(target=worker.process, args=(lambda _: has_begun.set() or may_end.wait(),)).start()
        has_begun.wait()

        with self.assertLogs("lograft", "WARNING"):
            self.cluster.close(0.05)

    async def test_async_handlers_and_loops_finish(self):
        async def handle(_):
            closing = cluster.close() if is_own_task else asyncio.create_task(close())
            await (closing if is_own_task else asyncio.sleep(0))
            await asyncio.sleep(0.05)
            self.written.append(await cluster.publish("results", "x"))

        async def close():
            await cluster.close()

        async def read():
            async for record in cluster.subscribe("orders", group="billing"):
                await handle(record)

        async def work():
            await cluster.queue("jobs").process(handle)

        for script, use, is_own_task in (jobs, work, True), (jobs, work, False), (ORDERS, read, False):
            with self.subTest(script=script, is_own_task=is_own_task):
                cluster = aio.Cluster(self.connect(script))
                await use()
                await asyncio.to_thread(self.assert_finished)

    async def test_a_close_after_leaving_an_async_loop_commits_before_it_returns(self):
        cluster = aio.Cluster(self.connect(ORDERS))
        async for record in cluster.subscribe("orders", group="billing"):
            if record.offset == 1:
                break
        await cluster.close()

        self.assertEqual(self.committed(), [1])
        self.assertRaisesRegex(ValueError, "closed", self.cluster.publish, "results", "x")
