"""Heartbeats, progress and the poll interval."""

import threading
import time
import unittest
from unittest import mock

from fakes import ScriptedConnection, death
from test_subscription import PARTITION, records

from lograft import Cluster, LograftError, Worker
from lograft._timeouts import Pace
from lograft.v1 import log_service_pb2 as log

WAIT = 5.0
STARTED = log.SubscribeResponse(started=True)
ASSIGNED = log.SubscribeResponse(assigned=[{**PARTITION, "offset": -1}])


def serves(*responses, on_request=lambda request: ()):
    """Sends the responses, and then answers commits, and whatever `on_request` answers."""

    def script(requests):
        next(requests)
        yield from responses
        for request in requests:
            if request.HasField("commit"):
                positions = request.commit.positions
                yield log.SubscribeResponse(committed=[{"topic": at.topic, "partition": at.partition} for at in positions])
            yield from on_request(request) or ()

    return script


class SubscribingTest(unittest.TestCase):
    def subscribe(self, *scripts, session_timeout=30.0, group="billing", **options):
        self.connection = ScriptedConnection(*scripts)
        for link in self.connection.links:
            link.session_timeout = session_timeout
        self.cluster = Cluster(self.connection, 600.0)
        self.addCleanup(self.cluster.close)
        return self.cluster.subscribe("orders", group=group, **options)

    def sent(self, kind, link=0):
        return [getattr(each, kind) for each in self.connection.links[link].requests if each.HasField(kind)]


class LivenessTest(SubscribingTest):
    def test_heartbeats_continue_while_the_handler_is_busy(self):
        has_come = threading.Event()
        broker = serves(STARTED, records(0), on_request=lambda request: None if request.ByteSize() else has_come.set())
        for _ in self.subscribe(broker, session_timeout=0.06):
            self.assertTrue(has_come.wait(WAIT))
            break

        self.assertTrue(self.connection.links[0].has_promised)
        self.assertEqual([(each.max_poll_interval_ms, each.release_timeout_ms) for each in self.sent("start")], [(300_000, 0)])

    def test_a_slow_loop_shows_progress_even_if_it_has_nothing_to_commit(self):
        orders = self.subscribe(serves(STARTED, ASSIGNED, records(0, 1)), max_poll_interval=0.01)
        for record in orders:
            orders.commit()
            time.sleep(0.002)
            if record.offset == 1:
                orders.stop()

        self.assertIn(0, self.sent("credit_bytes"))

    def test_the_end_of_the_stream_is_logged_while_the_handler_hangs_and_its_buffer_is_dropped(self):
        is_handling, offsets = threading.Event(), []

        def ends(requests):
            yield from (STARTED, ASSIGNED, records(0, 1))
            is_handling.wait()
            raise death()

        with self.assertLogs("lograft", "WARNING") as logs:
            for record in self.subscribe(ends, serves(STARTED, ASSIGNED, records(7))):
                offsets.append(record.offset)
                if is_handling.is_set():
                    break
                is_handling.set()
                deadline = time.monotonic() + WAIT
                while not logs.output:
                    self.assertLess(time.monotonic(), deadline)
                    time.sleep(0.005)
        self.assertEqual(offsets, [0, 7])

    def test_a_batch_that_outlasts_the_poll_interval_is_followed_by_smaller_ones(self):
        batches = self.subscribe(serves(STARTED, records(*range(40))), max_poll_interval=0.02).batches(20)
        self.assertEqual(len(next(batches)), 20)
        time.sleep(0.04)
        self.assertLessEqual(len(next(batches)), 5)
        batches.close()

    def intervals_around_a_slow_record(self, **options):
        is_handling = threading.Event()

        def ends(requests):
            next(requests)
            yield from (STARTED, ASSIGNED, records(0))
            is_handling.wait()
            raise death()

        with mock.patch("lograft._cluster.DEFAULT_TIMEOUTS", {"max_poll_interval": 0.05}):
            orders = self.subscribe(ends, serves(STARTED, ASSIGNED, records(0)), **options)
        with self.assertLogs("lograft", "WARNING") as self.logs:
            orders.poll(WAIT)
            is_handling.set()
            time.sleep(0.1)
            orders.poll(WAIT)
        return [self.sent("start", link)[0].max_poll_interval_ms for link in (0, 1)]

    def test_a_record_that_outlasts_the_default_interval_gets_twice_its_time(self):
        before, after = self.intervals_around_a_slow_record()

        self.assertEqual(before, 50)
        self.assertGreaterEqual(after, 200)
        self.assertIn("max_poll_interval", self.logs.output[-1])

    def test_an_interval_that_the_application_has_set_stays(self):
        self.assertEqual(self.intervals_around_a_slow_record(max_poll_interval=0.05), [50, 50])

    def test_only_a_single_slow_record_extends_the_interval_and_only_to_the_limit(self):
        for count, seconds, interval in (1, 400, 800), (1, 50_000, 86_400), (2, 400, 300), (1, 250, 300):
            pace = Pace(300, may_extend=True)
            pace.on_handled(count, seconds)
            self.assertEqual((pace.extend(), pace.interval), (interval > 300, interval))

    def test_the_answer_to_a_heartbeat_may_come_before_the_start(self):
        for _ in (orders := self.subscribe(serves(log.SubscribeResponse(), STARTED, ASSIGNED, records(0)))):
            orders.stop()

        self.assertEqual([each.positions[0].offset for each in self.sent("commit")], [1])

    def test_a_broker_that_does_not_report_the_start_is_too_old(self):
        with self.assertRaisesRegex(LograftError, "UNSUPPORTED_VERSION: this package needs brokers of Lograft 0.8.0"):
            list(self.subscribe(serves(ASSIGNED, records(0))))

    def test_free_threads_take_records_while_a_job_of_a_broken_stream_runs(self):
        has_begun, may_end, waits = threading.Event(), threading.Event(), []

        def dies(requests):
            yield log.WorkResponse(deliveries=[log.WorkDelivery(id=1, attempt=1)])
            has_begun.wait()
            raise death()

        def continues(requests):
            yield log.WorkResponse(deliveries=[log.WorkDelivery(id=1, attempt=2)])
            for request in requests:
                if request.settle:
                    may_end.set()
                elif not request.HasField("start"):
                    worker.stop()

        def job(delivery):
            if delivery.attempt == 1:
                has_begun.set()
                waits.append(may_end.wait(WAIT))
                if not waits[0]:
                    worker.stop()

        connection = ScriptedConnection(dies, continues)
        worker = Worker(connection, log.WorkRequest.Start(queue="jobs"))
        with self.assertLogs("lograft", "WARNING"):
            worker.process(job, concurrency=3)

        self.assertEqual(waits, [True])
        self.assertEqual([each.credit for each in connection.links[1].requests], [2, 1, 1, 0])
