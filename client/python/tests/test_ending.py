"""Flush, close and the end of the process."""

import asyncio
import os
import signal
import subprocess
import sys
import threading
import time
import unittest
from unittest import mock

from fake_broker import FakeBroker
from fakes import ScriptedConnection
from test_publisher import answers, refusal

from lograft import Cluster, LograftError, Worker, aio
from lograft._promise import Promise
from lograft.v1 import log_service_pb2 as log


class EndingTest(unittest.IsolatedAsyncioTestCase):
    def connect(self, script):
        return aio.Cluster(Cluster(ScriptedConnection(script), 600.0))

    async def test_a_cancelled_flush_leaves_the_failure_to_the_next(self):
        may_answer = threading.Event()
        async with self.connect(lambda sent: may_answer.wait() and answers({1: refusal("UNKNOWN_TOPIC")})(sent)) as cluster:
            record = await cluster.send("orders", "x")
            flush = asyncio.create_task(cluster.flush())
            await asyncio.sleep(0)
            flush.cancel()
            may_answer.set()
            await asyncio.gather(record, return_exceptions=True)

            with self.assertRaisesRegex(LograftError, "UNKNOWN_TOPIC"):
                await cluster.flush()

    async def test_a_failure_is_logged_and_the_flush_of_another_task_does_not_hide_it(self):
        async def flush():
            with self.assertRaisesRegex(LograftError, "UNKNOWN_TOPIC"):
                await cluster.flush()

        with self.assertLogs("lograft", "WARNING"):
            async with self.connect(answers({1: refusal("UNKNOWN_TOPIC")})) as cluster:
                await cluster.send("orders", "x")
                await asyncio.create_task(flush())
                await flush()

    async def test_flush_and_close_have_time_limits(self):
        cluster = self.connect(silent)
        await cluster.send("orders", "x")

        with self.assertRaisesRegex(LograftError, "records are still retried"):
            await cluster.flush(0)
        self.assertRaisesRegex(LograftError, "still retried", cluster._blocking.flush, 0)
        self.assertRaisesRegex(LograftError, "before the cluster was closed", cluster._blocking.close, 0)

    async def test_a_cancelled_close_fails_the_waiting_records(self):
        cluster = self.connect(silent)
        record = await cluster.send("orders", "x")
        close = asyncio.create_task(cluster.close())
        await asyncio.sleep(0)
        close.cancel()

        with self.assertRaisesRegex(LograftError, "before the cluster was closed"):
            await record

    def test_a_process_writes_its_records_before_it_exits_or_counts_them(self):
        def output(script, seconds):
            program = f"""if True:
                import logging, lograft
                from test_ending import *
                logging.basicConfig(format="%(message)s")
                lograft._publisher._EXIT_SECONDS = {seconds}
                Cluster(ScriptedConnection({script}), 600.0).publish("orders", "x").add_done_callback(lambda _: print("done"))
            """
            return output_of(program)

        self.assertEqual(output("answers()", 60), "done\n")
        self.assertEqual(output("silent", 0), "the process exits, and 1 unacknowledged records may be lost\n")

    def test_a_thread_may_go_on_after_the_main_thread_has_returned(self):
        for use in ("work()", "asyncio.run(work_async())", "asyncio.run(read_async())"):
            with self.subTest(use):
                program = f"""if True:
                    from test_ending import *
                    threading.Thread(target=lambda: threading.main_thread().join() or {use}).start()
                """
                self.assertEqual(output_of(program), "handled\n")

    def test_an_open_subscription_or_a_worker_on_a_daemon_thread_does_not_keep_the_process(self):
        program = """if True:
            from test_ending import *
            subscription = aio.Subscription(mock.Mock())
            asyncio.run(subscription.commit())
            handled = threading.Event()
            threading.Thread(target=worker().process, args=(lambda _: handled.set(),), daemon=True).start()
            handled.wait()
        """
        self.assertEqual(output_of(program), "")

    def test_a_forked_child_leaves_the_subscription_alone(self):
        broker = FakeBroker()
        with broker.connect() as cluster:
            orders = cluster.subscribe("orders", group="billing")
            orders.poll(60)
            with mock.patch.object(broker, "is_inherited", True):
                orders.close()
            self.assertFalse(orders.has_ended)

    def test_a_wait_notices_a_signal_that_has_reached_another_thread(self):
        def signal_itself():
            time.sleep(0.05)
            signal.pthread_kill(threading.get_ident(), signal.SIGUSR1)

        stopped = Promise()
        self.addCleanup(signal.signal, signal.SIGUSR1, signal.signal(signal.SIGUSR1, lambda *_: stopped.set_result(None)))
        watchdog = threading.Timer(60, stopped.set_exception, [TimeoutError()])
        self.addCleanup(watchdog.cancel)
        for thread in watchdog, threading.Thread(target=signal_itself):
            thread.start()
        stopped.wait()
        self.assertTrue(watchdog.is_alive())

    def test_a_loop_that_was_left_does_not_keep_the_process(self):
        program = """if True:
            from fake_broker import FakeBroker
            lists = FakeBroker().connect().subscribe("orders", group="billing").batches(2)
            next(lists)
        """
        self.assertEqual(output_of(program), "")

    def test_an_exit_hook_can_stop_a_worker_and_wait_for_it(self):
        program = """if True:
            import atexit
            atexit.register(lambda: (stopped.stop(), thread.join(30), print(thread.is_alive())))
            from test_ending import *
            stopped, handled = worker(), threading.Event()
            thread = threading.Thread(target=stopped.process, args=(lambda _: handled.set(),), daemon=True)
            thread.start()
            handled.wait()
        """
        self.assertEqual(output_of(program), "False\n")


def output_of(program):
    command = [sys.executable, "-B", "-c", program]
    return subprocess.check_output(command, cwd=os.path.dirname(__file__), stderr=subprocess.STDOUT, text=True, timeout=120)


def worker():
    def broker(requests):
        yield log.WorkResponse(deliveries=[log.WorkDelivery(id=1, attempt=1)])
        list(requests)

    return Worker(ScriptedConnection(broker), log.WorkRequest.Start(queue="billing"))


def work():
    blocking = worker()
    blocking.process(lambda _: print("handled") or blocking.stop())


async def work_async():
    asynchronous = aio.Worker(worker())
    await asynchronous.process(lambda _: print("handled") or asynchronous.stop())


async def read_async():
    async for record in aio.Subscription(mock.Mock(_iterate=lambda *_: iter([["handled"]]), _following=lambda: iter([]))):
        print(record)


def silent(requests):
    list(requests)
    return []
