import asyncio
import math
import sys
import unittest
from concurrent.futures import Future
from datetime import timedelta

from fakes import ScriptedConnection

from lograft import Retry, Worker
from lograft.v1 import log_service_pb2 as log


class WorkerTest(unittest.TestCase):
    def work(self, handler, count=1, **options):
        """Delivers so many records, and stops the worker once they are settled."""
        self.settled = []

        def broker(requests):
            next(requests)
            yield log.WorkResponse(deliveries=[log.WorkDelivery(id=id, attempt=1) for id in range(1, count + 1)])
            for request in requests:
                self.settled.extend(request.settle)
                if len(self.settled) == count:
                    worker.stop()

        self.connection = ScriptedConnection(broker)
        worker = Worker(self.connection, log.WorkRequest.Start(queue="billing"))
        worker.process(handler, concurrency=count, **options)
        return self.actions()

    def actions(self):
        return [log.WorkAction.Name(each.action).removeprefix("WORK_ACTION_") for each in self.settled]

    def test_async_handlers_run_side_by_side_on_one_loop(self):
        loops = []
        all_began = asyncio.Event()

        async def bill(_):
            loops.append(asyncio.get_running_loop())
            if len(loops) == 3:
                all_began.set()
            await all_began.wait()

        self.assertEqual(self.work(bill, count=3), ["ACK"] * 3)
        self.assertEqual(loops, [loops[0]] * 3)
        self.assertTrue(loops[0].is_closed())

    def test_work_that_fails_after_the_call_is_retried(self):
        async def fails(_):
            raise OSError("down")

        async def is_cancelled(_):
            raise asyncio.CancelledError()

        failed = Future()
        failed.set_exception(OSError("down"))
        for handler in (fails, is_cancelled, lambda delivery: fails(delivery), lambda _: failed):
            self.assertEqual(self.work(handler), ["RETRY"])

    def test_an_error_without_a_text_is_retried(self):
        class Unprintable(Exception):
            def __repr__(self):
                raise AttributeError("a field is missing")

        def fails(_):
            raise Unprintable()

        self.assertEqual(self.work(fails), ["RETRY"])
        self.assertEqual(self.settled[0].reason, "Unprintable")

    def test_a_generator_is_refused_and_costs_no_attempt(self):
        def plain(_):
            yield

        async def asynchronous(_):
            yield

        for handler in (plain, asynchronous):
            self.assertRaisesRegex(TypeError, "generator", self.work, handler)
            self.assertEqual(self.actions(), [])
            self.assertRaisesRegex(TypeError, "generator", self.work, lambda delivery, inner=handler: inner(delivery))
            self.assertEqual(self.actions(), ["UNTRIED"])

    def test_an_exit_in_a_coroutine_ends_the_worker(self):
        async def exits(_):
            sys.exit(3)

        self.assertRaises(SystemExit, self.work, exits)
        self.assertEqual(self.actions(), ["RETRY"])

    def pause_ms(self, after):
        def busy(_):
            raise Retry("busy", after=after)

        self.assertEqual(self.work(busy), ["RETRY"])
        return self.settled[0].pause_ms if self.settled[0].HasField("pause_ms") else None

    def test_a_pause_is_seconds_or_a_timedelta(self):
        pauses = [self.pause_ms(after) for after in (1.5, timedelta(minutes=1), -1, None, 1e300)]
        self.assertEqual(pauses, [1_500, 60_000, 0, None, 2**53])

    def test_any_other_pause_is_the_queues_own_with_a_warning(self):
        for after in ("30", math.inf, math.nan):
            with self.assertLogs("lograft", "WARNING"):
                self.assertIsNone(self.pause_ms(after))

    def test_it_names_its_last_delivery_so_that_later_ones_cost_no_attempt(self):
        self.work(lambda _: None, count=2)
        self.assertEqual(self.connection.links[0].requests[-1], log.WorkRequest(last_received_id=2))

    def test_it_promises_heartbeats_and_may_do_without_renewals(self):
        self.work(lambda _: None, renew=False)
        self.assertTrue(self.connection.links[0].has_promised)
        self.assertTrue(self.connection.links[0].requests[0].start.renew_manually)
