"""The package for asyncio. Start with :func:`connect`.

    async with await lograft.aio.connect("localhost:7400") as cluster:
        await cluster.publish("orders", "two coffees", key="42")
        async for record in cluster.subscribe("orders", group="billing"):
            print(record.offset, record.text)

The streams run on threads, as in the blocking interface, so both keep the same guarantees. No call blocks the event
loop, and your handlers run on it.
"""

import asyncio
import contextlib
import contextvars
import functools
import math
import threading
import time
import weakref
from collections.abc import Awaitable, Callable, Coroutine, Generator, Iterable
from concurrent.futures import Future
from typing import Any, Concatenate, ParamSpec, TypeVar, cast

from . import _admin, _cluster, _named_producer, _process, _subscription, _worker
from ._aio_subscription import Subscription
from ._handling import Delivery, check_handler, finished
from ._promise import Promise
from ._publisher import Publisher
from ._queued import Queued
from ._reading import Callback
from ._records import Partition, Published
from ._thread_pool import ThreadPool, run_into

__all__ = ["Admin", "Cluster", "NamedProducer", "Subscription", "Worker", "connect"]

_P = ParamSpec("_P")
_T = TypeVar("_T")


_CALLS_MAX = 32


async def _in_background(work: Callable[[], _T]) -> _T:
    """As asyncio.to_thread, but neither the loop nor the process waits at its end for a call that was cancelled."""
    future: Future[_T] = Future()
    future.set_running_or_notify_cancel()

    def run() -> None:
        try:
            future.set_result(work())
        except BaseException as error:
            future.set_exception(error)

    # The context has the caller's current span.
    threading.Thread(target=contextvars.copy_context().run, args=(run,), name="lograft-call", daemon=True).start()
    return await asyncio.wrap_future(future)


def _connecting(blocking: Callable[_P, _cluster.Cluster]) -> "Callable[_P, Coroutine[Any, Any, Cluster]]":
    async def connect(*arguments: _P.args, **options: _P.kwargs) -> "Cluster":
        """Connects and signs in, with the arguments of :func:`lograft.connect`."""
        return Cluster(await _in_background(lambda: blocking(*arguments, **options)))

    return connect


connect = _connecting(_cluster.connect)


def _on_thread(method: Callable[Concatenate[Any, _P], _T]) -> Callable[Concatenate[Any, _P], Coroutine[Any, Any, _T]]:
    """The same method for a class that keeps its blocking counterpart in `_blocking`. Cancelling does not undo a call."""

    @functools.wraps(method)
    async def call(self: Any, /, *arguments: _P.args, **options: _P.kwargs) -> _T:
        await self._calls.acquire()
        running = asyncio.ensure_future(_in_background(lambda: method(self._blocking, *arguments, **options)))
        # A cancelled call keeps its thread, so it keeps its place too.
        running.add_done_callback(lambda _: self._calls.release())
        return await asyncio.shield(running)

    return call


class Admin:
    """As :class:`lograft.Admin`, with coroutines."""

    def __init__(self, blocking: _admin.Admin) -> None:
        self._blocking = blocking
        self._calls = asyncio.Semaphore(_CALLS_MAX)

    create_topic = _on_thread(_admin.Admin.create_topic)
    describe_topic = _on_thread(_admin.Admin.describe_topic)
    describe_group = _on_thread(_admin.Admin.describe_group)
    create_queue = _on_thread(_admin.Admin.create_queue)
    describe_queue = _on_thread(_admin.Admin.describe_queue)
    list_topics = _on_thread(_admin.Admin.list_topics)
    alter_topic = _on_thread(_admin.Admin.alter_topic)
    add_partitions = _on_thread(_admin.Admin.add_partitions)
    delete_topic = _on_thread(_admin.Admin.delete_topic)
    list_groups = _on_thread(_admin.Admin.list_groups)
    set_group_offsets = _on_thread(_admin.Admin.set_group_offsets)
    delete_group = _on_thread(_admin.Admin.delete_group)
    list_queues = _on_thread(_admin.Admin.list_queues)
    delete_queue = _on_thread(_admin.Admin.delete_queue)


class _Acknowledgement:
    """Involves the event loop only if it is awaited, which most records of a fast producer never are."""

    def __init__(self, record: Queued) -> None:
        self._record = record

    def __await__(self) -> Generator[Any, None, Published]:
        yield from _done(self._record).__await__()
        if self._record.has_failed():
            self._record.raised_in = asyncio.current_task()
        return self._record.result()


async def _done(promise: Promise[Any]) -> None:
    """Waits without a look at the outcome."""
    signal: Future[None] = Future()
    promise.watch(lambda: run_into(signal, lambda: None))
    try:
        await asyncio.wrap_future(signal)
    finally:
        promise.cancel()


def _sending(
    publish: "Callable[Concatenate[Any, _P], Future[Published]]",
) -> Callable[Concatenate[Any, _P], Coroutine[Any, Any, Awaitable[Published]]]:
    async def send(self: "_Producer", /, *arguments: _P.args, **options: _P.kwargs) -> Awaitable[Published]:
        """Queues a record, with the arguments of the blocking `publish`. Waits only while the buffer is full.

        Await the result to learn where the record was written, or call :meth:`flush`.
        """
        self._blocking._connection.check_process()
        publisher = self._blocking._publisher
        async with self._turn:
            while not publisher.has_room():
                await _done(publisher.room())
            return _Acknowledgement(cast(Queued, publish(self._blocking, *arguments, **options)))

    return send


def _acknowledged(
    send: Callable[Concatenate[Any, _P], Coroutine[Any, Any, Awaitable[Published]]],
) -> Callable[Concatenate[Any, _P], Coroutine[Any, Any, Published]]:
    async def publish(self: "_Producer", /, *arguments: _P.args, **options: _P.kwargs) -> Published:
        """As :meth:`send`, and waits until the record is written. Cancelling does not take a queued record back."""
        return await (await send(self, *arguments, **options))

    return publish


def _subscribing(
    blocking: Callable[Concatenate[Any, _P], _subscription.Subscription],
) -> "Callable[Concatenate[Any, _P], Subscription]":
    def subscribe(self: "Cluster", /, *arguments: _P.args, **options: _P.kwargs) -> "Subscription":
        """Returns records for `async for`, with the arguments of :meth:`lograft.Cluster.subscribe`."""

        def call_back(callback: Callback, partitions: list[Partition]) -> None:
            subscription._call_back(callback, partitions)

        for name in "on_assign", "on_revoke", "on_lost":
            if callable(callback := options.get(name)):
                options[name] = functools.partial(call_back, callback)
        subscription: Subscription = Subscription(blocking(self._blocking, *arguments, **options))
        self._subscriptions.add(subscription)
        return subscription

    return subscribe


def _current_sender() -> object:
    try:
        return asyncio.current_task() or threading.current_thread()
    except RuntimeError:  # No loop runs on this thread.
        return threading.current_thread()


class _Producer:
    """What a cluster and a named producer have in common."""

    def __init__(self, blocking: _cluster.Cluster | _named_producer.NamedProducer) -> None:
        self._blocking = blocking
        self._turn = asyncio.Lock()
        """Keeps the order of tasks that wait for room."""
        blocking._publisher.current_sender = _current_sender

    def flush(self, timeout: float | None = None) -> Coroutine[Any, Any, None]:
        """As :meth:`lograft.Cluster.flush`, with tasks for threads. A cancelled flush leaves failures to the next."""
        # The caller is noted here, because asyncio.wait_for may run the coroutine in another task.
        return self._flush(timeout, _current_sender())

    async def _flush(self, timeout: float | None, sender: object) -> None:
        self._blocking._connection.check_process()
        await _flush(self._blocking._publisher, timeout, sender)


async def _flush(publisher: Publisher, timeout: float | None, sender: object) -> None:
    try:
        await asyncio.wait_for(_done(publisher.flushed()), timeout)
    except asyncio.TimeoutError:
        publisher.raise_if_waiting()
    publisher.raise_failure(sender)


class NamedProducer(_Producer):
    """As :class:`lograft.NamedProducer`, with `send` and `publish` as in :class:`Cluster`."""

    async def __aenter__(self) -> "NamedProducer":
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.close()

    send = _sending(_named_producer.NamedProducer.publish)
    publish = _acknowledged(_sending(_named_producer.NamedProducer.publish))

    async def close(self, timeout: float | None = None) -> None:
        """As :meth:`lograft.NamedProducer.close`."""
        if not self._blocking._connection.is_inherited:
            await _done(self._blocking._publisher.closed(math.inf if timeout is None else timeout))
            self._blocking._publisher.raise_failure(_current_sender())


class Cluster(_Producer):
    """As :class:`lograft.Cluster`, for one event loop."""

    _blocking: _cluster.Cluster

    def __init__(self, blocking: _cluster.Cluster) -> None:
        super().__init__(blocking)
        self._subscriptions: weakref.WeakSet[Subscription] = weakref.WeakSet()
        self._calls = asyncio.Semaphore(_CALLS_MAX)
        self._finishing: asyncio.Task[None] | None = None
        """Closes the cluster after the handler that has asked for that."""
        self.admin = Admin(blocking.admin)

    async def __aenter__(self) -> "Cluster":
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.close()

    send = _sending(_cluster.Cluster.publish)
    publish = _acknowledged(_sending(_cluster.Cluster.publish))
    subscribe = _subscribing(_cluster.Cluster.subscribe)
    transact = _on_thread(_cluster.Cluster.transact)
    last_sequences = _on_thread(_cluster.Cluster.last_sequences)

    def named_producer(self, name: str) -> NamedProducer:
        """As :meth:`lograft.Cluster.named_producer`."""
        return NamedProducer(self._blocking.named_producer(name))

    def queue(self, name: str, *topics: str | Iterable[str]) -> "Worker":
        """As :meth:`lograft.Cluster.queue`."""
        return Worker(self._blocking.queue(name, *topics))

    def close(self, timeout: float | None = None) -> Coroutine[Any, Any, None]:
        """As :meth:`lograft.Cluster.close`. Cancelling fails the records that still wait, and logs their number."""
        # A signal handler does not speak for the task that it has interrupted.
        return self._close(timeout, threading.current_thread() if _process.is_in_signal_handler() else _current_sender())

    async def _close(self, timeout: float | None, caller: object) -> None:
        if self._blocking._connection.is_inherited:
            return
        deadline = time.monotonic() + (math.inf if timeout is None else timeout)
        self._blocking._stop()
        for subscription in self._subscriptions:
            if subscription._task is caller:
                subscription._begin_closing(timeout)
        if self._blocking._is_caller() or any(each._is_called_back() for each in self._subscriptions):
            self._finishing = self._finishing or asyncio.create_task(self._finish(deadline, None))
            for publisher in self._blocking._publishers():
                await _flush(publisher, None if timeout is None else deadline - time.monotonic(), caller)
            return
        publishers = self._blocking._publishers()
        try:
            await self._finish(deadline, caller)
        except asyncio.CancelledError:
            for publisher in publishers:
                publisher.closed(0.0)
            raise
        for publisher in publishers:
            publisher.raise_failure(caller)

    async def _finish(self, deadline: float, caller: object) -> None:
        subscriptions, workers = list(self._subscriptions), self._blocking._readers()[1]
        while _cluster.keeps_waiting(
            any(each._is_busy(caller) for each in subscriptions) or any(each._is_busy() for each in workers), deadline
        ):
            await asyncio.sleep(_cluster.CLOSE_TICK)
        try:
            # A subscription that is still in a callback or a call would hold this up beyond the deadline.
            seconds = max(0.0, deadline - time.monotonic())
            with contextlib.suppress(asyncio.TimeoutError):
                closing = asyncio.gather(*(each.close(seconds) for each in subscriptions))
                await asyncio.wait_for(closing, None if seconds == math.inf else seconds + 1)
        finally:
            closed = [each.closed(deadline - time.monotonic()) for each in self._blocking._publishers()]
        await asyncio.gather(*(_done(each) for each in closed))


class Worker:
    """As :class:`lograft.Worker`."""

    def __init__(self, blocking: _worker.Worker) -> None:
        self._blocking = blocking

    async def process(self, handler: Callable[[Delivery], object], *, concurrency: int = 1, renew: bool = True) -> None:
        """Runs the handler on this event loop. Cancelling acts as :meth:`stop`, and waits for the running handlers."""
        check_handler(handler)
        on_loop = _on_this_loop(handler)
        # The loop's own executor is too small to lend threads for good.
        thread = ThreadPool(1, "lograft-queue", daemon=True)
        work = asyncio.wrap_future(thread.submit(lambda: self._blocking.process(on_loop, concurrency=concurrency, renew=renew)))
        thread.finish()
        try:
            await asyncio.shield(work)
        except asyncio.CancelledError:
            self.stop()
            await work
            raise

    def stop(self) -> None:
        """Takes no more records. :meth:`process` returns once the running handlers have ended."""
        self._blocking.stop()


def _on_this_loop(function: Callable[[_T], object]) -> "Callable[[_T], Future[Any]]":
    """Lets other threads run a function, and whatever it returns to await, on the running loop."""
    loop = asyncio.get_running_loop()

    async def run(argument: _T) -> object:
        return await finished(function(argument))

    return lambda argument: asyncio.run_coroutine_threadsafe(run(argument), loop)
