"""Raises an exception at each line of each call in turn, as Ctrl-C or a time limit may.

The interrupted call may have its effect or not. No other record is affected, and nothing hangs.
"""

import asyncio
import collections
import concurrent.futures
import contextlib
import os
import sys
import threading
import unittest
from unittest import mock

from fake_broker import FakeBroker
from readers import by_polls, in_a_loop

import lograft
from lograft import Message, aio

HANG_SECONDS = 60
# A line of a loop is interrupted in so many of its rounds.
ROUNDS = 3
SOURCES = os.path.dirname(lograft.__file__), os.path.dirname(concurrent.futures.__file__) + "/_base.py"


class Interrupt(KeyboardInterrupt):
    pass


class Interrupter:
    """Notes the lines that run inside `with`, and raises at one of them."""

    def __init__(self, target, sources):
        self.reached = {}
        self.instead = None
        """If this is set, it is called in place of raising."""
        self._target = target
        self._sources = sources
        self._rounds = collections.Counter()

    def __enter__(self):
        sys.settrace(self._trace)

    def __exit__(self, kind, error, traceback):
        sys.settrace(None)
        return kind is Interrupt

    def _trace(self, frame, event, _):
        if not frame.f_code.co_filename.startswith(self._sources):
            return None
        # Python ignores an exception in the clean-up of a generator that is collected.
        if event == "line" and not isinstance(sys.exc_info()[1], GeneratorExit):
            line = os.path.basename(frame.f_code.co_filename), frame.f_lineno
            self._rounds[line] += 1
            if self._rounds[line] <= ROUNDS:
                self.reached[(*line, self._rounds[line])] = None
            if (*line, self._rounds[line]) == self._target:
                if self.instead is None:
                    raise Interrupt()
                self.instead()
        return self._trace


def on_another_thread(call):
    """A lock that the interrupted thread has kept would let only that thread pass."""
    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        return thread.submit(call).result()


class InterruptTest(unittest.TestCase):
    def setUp(self):
        for name in "_worker._TICK", "_cluster.CLOSE_TICK":
            self.enter(mock.patch(f"lograft.{name}", 0.001))
        self.warn = mock.Mock()
        self.enter(mock.patch("lograft._subscription.LOG.warning", self.warn))

    def enter(self, manager):
        manager.__enter__()
        self.addCleanup(manager.__exit__, None, None, None)

    def at_each_line(self, story, sources=SOURCES):
        """The story gets a broker, a client of it, and what to put around the call."""

        def tell(target):
            self.warn.reset_mock()
            interrupter, broker, ended = Interrupter(target, sources), FakeBroker(), concurrent.futures.Future()

            def run():
                try:
                    cluster = broker.connect()
                    story(broker, cluster, interrupter)
                    on_another_thread(cluster.close)
                    ended.set_result(None)
                except BaseException as error:
                    ended.set_exception(error)

            threading.Thread(target=run, daemon=True).start()
            try:
                ended.result(HANG_SECONDS)
            except BaseException as error:
                raise AssertionError(f"after an interrupt at {target}") from error
            return interrupter.reached

        lines = tell(None)
        self.assertGreater(len(lines), 5)
        for line in lines:
            tell(line)

    def assert_others_written(self, broker, before, after):
        self.assertEqual([each for each in broker.written if each != "interrupted"], ["before", "after"])
        self.assertLessEqual(broker.written.count("interrupted"), 1)
        self.assertEqual([broker.written[each.result().offset] for each in (before, after)], ["before", "after"])

    def test_publishing(self):
        def story(broker, cluster, interrupter, call):
            before = cluster.publish("results", "before")
            with interrupter:
                call(cluster, before)
            after = on_another_thread(lambda: cluster.publish("results", "after"))
            on_another_thread(cluster.flush)
            self.assert_others_written(broker, before, after)

        for call in (
            lambda cluster, _: cluster.publish("results", "interrupted", key="k", headers={"a": "b"}).result(),
            lambda cluster, _: cluster.flush(),
            lambda _, before: (before.add_done_callback(lambda _: None), before.result()),
            lambda cluster, _: cluster.transact("id", [Message("results", "interrupted")]),
        ):
            self.at_each_line(lambda *arguments, call=call: story(*arguments, call))

    def test_waiting_for_room(self):
        self.enter(mock.patch("lograft._outbox.BUFFER_RECORDS", 1))

        def story(broker, cluster, interrupter):
            before = cluster.publish("results", "before")
            with interrupter:
                cluster.publish("results", "interrupted")
            after = on_another_thread(lambda: cluster.publish("results", "after"))
            cluster.flush()
            self.assert_others_written(broker, before, after)

        self.at_each_line(story)

    def test_a_named_producer(self):
        def story(broker, cluster, interrupter):
            relay = cluster.named_producer("relay")
            before = relay.publish("results", "before", sequence=1)
            with interrupter:
                relay.publish("results", "interrupted", sequence=2)
                relay.flush()
            after = on_another_thread(lambda: relay.publish("results", "after", sequence=3))
            relay.close()
            self.assert_others_written(broker, before, after)

        self.at_each_line(story)

    def test_closing(self):
        def story(broker, cluster, interrupter):
            orders = cluster.subscribe("orders", group="billing")
            orders.poll(HANG_SECONDS, 2)
            orders.poll(HANG_SECONDS, 1)
            sent = cluster.publish("results", "before")
            with interrupter:
                cluster.close()
            cluster.close()
            self.assertEqual((sent.result().offset, broker.committed), (0, 2))

        self.at_each_line(story)

    def assert_reading_is_resumed(self, broker, cluster, handled):
        """The group's next reader skips no record, and repeats at most the last ones that were handled.

        If the interrupt has ended the wait for the handlers' sends, it repeats more, and the package has warned of that.
        """
        cluster.close()
        is_warned = any("is not written yet" in call.args[0] for call in self.warn.call_args_list)
        self.assertEqual(handled, list(range(len(handled))))
        self.assertIn(broker.committed, range(0 if is_warned else max(0, len(handled) - 2), len(handled) + 1))
        self.assertLessEqual({str(each) for each in range(broker.committed)}, set(broker.written))

    def test_reading(self):
        def poll(orders, handle):
            by_polls(orders, handle, 2)

        def in_batches(orders, handle):
            orders.process_batches(lambda records: [handle(each) for each in records], max_records=2)

        def story(broker, cluster, interrupter, read):
            def handle(record):
                cluster.publish("results", str(record.offset))
                handled.append(record.offset)

            handled = []
            with interrupter:
                read(cluster.subscribe("orders", group="billing", until_end=True), handle)
            self.assert_reading_is_resumed(broker, cluster, handled)

        for read in in_a_loop, poll, in_batches:
            with self.subTest(read.__name__):
                self.at_each_line(lambda *arguments, read=read: story(*arguments, read))

    def test_calls_after_which_reading_continues(self):
        def story(broker, cluster, interrupter, call):
            orders, offsets = cluster.subscribe("orders", group="billing", until_end=True), []
            for record in orders:
                offsets.append(record.offset)
                if len(offsets) == 2:
                    with interrupter:
                        call(orders)
                    orders.resume()
            self.assertIn(offsets, ([0, 1, 2, 3, 4, 5], [0, 1, 1, 2, 3, 4, 5]))
            self.assertEqual(broker.committed, 6)

        for call in lambda orders: orders.commit(), lambda orders: orders.seek("orders", 0, 1):
            self.at_each_line(lambda *arguments, call=call: story(*arguments, call))

    def test_transforming(self):
        def story(broker, cluster, interrupter):
            def transform(cluster):
                orders = cluster.subscribe("orders", group="billing", until_end=True)
                orders.transform(lambda record: [Message("results", str(record.offset))])

            with interrupter:
                transform(cluster)
            cluster.close()
            with broker.connect() as restarted:
                transform(restarted)
            self.assertEqual(broker.written, list("012345"))

        self.at_each_line(story)

    def test_working(self):
        def story(broker, cluster, interrupter):
            def handle(delivery):
                handled.append(delivery.record.offset)
                if len(handled) == broker.end:
                    worker.stop()

            worker, handled = cluster.queue("jobs"), []
            with interrupter:
                worker.process(handle, concurrency=2)
            self.assertEqual(dict.fromkeys(handled, "ACK"), {k: v for k, v in broker.settled.items() if v != "UNTRIED"})

        self.at_each_line(story)

    def test_asyncio(self):
        def story(broker, blocking, interrupter, cancels):
            async def main():
                if cancels:
                    task = asyncio.current_task()
                    interrupter.instead = lambda: task.cancel() if asyncio.current_task() is task else None
                async with aio.Cluster(blocking) as cluster:
                    with interrupter:
                        async for record in cluster.subscribe("orders", group="billing", until_end=True):
                            await cluster.send("results", str(record.offset))
                            handled.append(record.offset)
                        await cluster.flush()

            handled = []
            with contextlib.suppress(Interrupt, asyncio.CancelledError):
                asyncio.run(main())
            self.assert_reading_is_resumed(broker, blocking, handled)

        for cancels in False, True:
            with self.subTest(cancels=cancels):
                self.at_each_line(lambda *arguments, cancels=cancels: story(*arguments, cancels), SOURCES[:1])
