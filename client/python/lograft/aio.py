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
import inspect
import math
import operator
import queue
import threading
import time
import weakref
from collections import deque
from collections.abc import AsyncGenerator, Awaitable, Callable, Coroutine, Generator, Iterable
from concurrent.futures import Future
from typing import Any, Concatenate, ParamSpec, TypeVar, cast, overload

from . import _admin, _cluster, _named_producer, _process, _subscription, _worker
from ._handling import CALLED_BY, Delivery, UnusableHandler, check_handler, let_tasks_begin, may_tasks_wait
from ._promise import Promise
from ._publisher import Publisher
from ._queued import Queued
from ._reading import Callback
from ._records import Message, Partition, Published, Record
from ._thread_pool import ThreadPool, run_into

__all__ = ["Admin", "Cluster", "NamedProducer", "Subscription", "Worker", "connect"]

_P = ParamSpec("_P")
_T = TypeVar("_T")

_Transformation = Callable[[Record], Iterable[Message] | Awaitable[Iterable[Message]]]

_CALLS_MAX = 32
# A loop over buffered records lets the other tasks run after this time.
_TURN_SECONDS = 0.005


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


def _on_own_thread(method: Callable[Concatenate[Any, _P], _T]) -> Callable[Concatenate[Any, _P], Coroutine[Any, Any, _T]]:
    """The same method for :class:`Subscription`."""

    @functools.wraps(method)
    async def call(self: "Subscription", /, *arguments: _P.args, **options: _P.kwargs) -> _T:
        bound: Callable[..., _T] = getattr(self._blocking, method.__name__)
        return await self._call_soon(lambda: bound(*arguments, **options))

    return call


class Subscription:
    """As :class:`lograft.Subscription`. A record whose task is cancelled is delivered again. Callbacks may be async."""

    def __init__(self, blocking: _subscription.Subscription) -> None:
        self._blocking = blocking
        # The blocking subscription belongs to one thread.
        self._thread = ThreadPool(1, "lograft-subscription", daemon=True)
        self._loop: asyncio.AbstractEventLoop | None = None
        self._nested_calls: queue.SimpleQueue[Callable[[], None] | None] | None = None
        """While that thread waits for a callback or a transformation's function, it makes their calls."""
        self._waiting_calls: deque[Callable[[], None]] = deque()
        """That thread makes them as soon as it waits for records, or else in their turn."""
        blocking._while_waiting = functools.partial(_make_calls, self._waiting_calls)
        self._task: asyncio.Task[Any] | None = None
        """The task that has asked for records last."""
        self._iterator: weakref.ref[AsyncGenerator[Any, None]] | None = None
        """It is gone as soon as the loop is left, although its clean-up runs later."""
        self._closing: Future[None] | None = None
        self._is_end_polled = False
        self._is_transforming = self._is_handling = False
        self._open_calls: set[Future[Any]] = set()
        """The event loop may use the blocking subscription only while its thread has no call."""

    async def __aenter__(self) -> "Subscription":
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.close()

    def __aiter__(self) -> AsyncGenerator[Record, None]:
        return self._iterate(1, operator.itemgetter(0))

    def batches(self, max_records: int = 500) -> AsyncGenerator[list[Record], None]:
        """As :meth:`lograft.Subscription.batches`."""
        return self._iterate(max_records, list)

    async def process(self, handler: Callable[[Record], object]) -> None:
        """As :meth:`lograft.Subscription.process`. The handler may be async."""

        async def traced(record: Record) -> None:
            with self.trace(record):
                await _handled(handler(record))

        check_handler(handler)
        await self._process(aiter(self), traced)

    async def process_batches(self, handler: Callable[[list[Record]], object], *, max_records: int = 500) -> None:
        """As :meth:`lograft.Subscription.process_batches`. The handler may be async."""
        check_handler(handler)
        await self._process(self.batches(max_records), lambda records: _handled(handler(records)))

    async def _process(self, items: AsyncGenerator[_T, None], handle: Callable[[_T], Awaitable[None]]) -> None:
        async with contextlib.aclosing(items):
            async for item in items:
                called_by = CALLED_BY.set(self)
                try:
                    self._is_handling = True
                    await handle(item)
                finally:
                    self._is_handling = False
                    CALLED_BY.reset(called_by)

    def poll(self, timeout: float = 1.0, max_records: int = 500) -> Coroutine[Any, Any, list[Record]]:
        """As :meth:`lograft.Subscription.poll`. If it is cancelled, the next poll returns its records."""
        # The caller joins here, because asyncio.wait_for may run the coroutine in another task.
        self._blocking._sends.join()
        return self._poll(timeout, max_records)

    async def _poll(self, timeout: float, max_records: int) -> list[Record]:
        await let_tasks_begin()
        if self._closing is not None:
            if self._is_end_polled:
                raise ValueError(_subscription.POLLED_AFTER_END)
            self._is_end_polled = True
            return []
        self._task = asyncio.current_task()
        self._blocking._sends.join()
        polled: list[list[Record]] = []
        try:
            await self._call(lambda: polled.append(self._blocking.poll(timeout, max_records)))
            return polled[0]
        except BaseException:
            if self._closing is None:
                self._submit(lambda: self._blocking._put_back() if polled else None)
            raise

    @overload
    async def transform(self, function: _Transformation, /, *, max_records: int = 500) -> None: ...

    @overload
    async def transform(self, transactional_id: str, function: _Transformation, *, max_records: int = 500) -> None: ...

    async def transform(self, transactional_id: Any = None, function: Any = None, *, max_records: int = 500) -> None:
        """As :meth:`lograft.Subscription.transform`. The function may be async."""
        chosen_id: Any
        chosen_id, function = _subscription.id_and_function(transactional_id, function)
        on_loop = functools.partial(self._call_back, function)
        self._is_transforming = True
        try:
            await self._call(lambda: self._blocking.transform(chosen_id, on_loop, max_records=max_records))
        finally:
            self._is_transforming = False
            await self.close()

    async def commit(self) -> None:
        """As :meth:`lograft.Subscription.commit`."""
        await let_tasks_begin()
        if self._closing is None or self._nested_calls is not None:
            return await self._call_soon(self._blocking.commit)
        await self.close()
        self._blocking.commit()  # Without a stream this does not block.

    seek = _on_own_thread(_subscription.Subscription.seek)
    seek_to_beginning = _on_own_thread(_subscription.Subscription.seek_to_beginning)
    seek_to_end = _on_own_thread(_subscription.Subscription.seek_to_end)
    seek_to_time = _on_own_thread(_subscription.Subscription.seek_to_time)
    pause = _on_own_thread(_subscription.Subscription.pause)
    resume = _on_own_thread(_subscription.Subscription.resume)

    def trace(self, record: Record) -> contextlib.AbstractContextManager[None]:
        """As :meth:`lograft.Subscription.trace`, for a plain `with`."""
        return self._blocking.trace(record)

    def assignment(self) -> list[Partition]:
        """As :meth:`lograft.Subscription.assignment`."""
        return self._blocking.assignment()

    @property
    def has_ended(self) -> bool:
        """As :attr:`lograft.Subscription.has_ended`."""
        return self._blocking.has_ended

    def stop(self) -> None:
        """Ends the loop after the current record, which is committed."""
        self._blocking.stop()

    async def close(self, timeout: float | None = None) -> None:
        """Commits what was handled, and leaves the group. The end of the loop does that too."""
        if closing := self._begin_closing(timeout):
            await asyncio.shield(asyncio.wrap_future(closing))

    def _begin_closing(self, timeout: float | None) -> "Future[None] | None":
        self.stop()
        if self._is_transforming or self._is_called_back():
            return None  # The caller may be its function or a callback, and the subscription closes when it has stopped.
        if self._closing is None:
            self._closing = self._submit(lambda: self._blocking.close(timeout))
            self._thread.finish()
        return self._closing

    def _iterate(self, max_records: int, present: Callable[[list[Record]], _T]) -> AsyncGenerator[_T, None]:
        async def iterate() -> AsyncGenerator[_T, None]:
            blocking, turn_ends = self._blocking, 0.0
            batches = blocking.batches(max_records)
            none: list[Record] = []
            try:
                while True:
                    if may_tasks_wait():
                        await let_tasks_begin()
                    if self._closing is not None:
                        break
                    self._task = asyncio.current_task()
                    # A change of threads costs ten times as much as the rest of reading a record.
                    if max_records == 1 and time.monotonic() < turn_ends and not self._open_calls and blocking._next_buffered():
                        yield present(blocking._current)
                        continue
                    blocking._sends.join()
                    if not (records := await self._call(lambda: next(batches, none))):
                        break
                    turn_ends = time.monotonic() + _TURN_SECONDS
                    yield present(records)
            finally:
                await self.close()

        self._blocking._sends.join()  # asyncio.wait_for may run each step in another task.
        iterator = iterate()
        self._iterator = weakref.ref(iterator)
        return iterator

    def _is_looping(self) -> bool:
        return self._closing is None and self._task is not None and bool(self._iterator and self._iterator())

    def _is_called_back(self) -> bool:
        return (self._nested_calls is not None or self._is_handling) and CALLED_BY.get() is self

    def _is_busy(self, caller: object) -> bool:
        """True while another task reads."""
        is_reading = self._task is not None and self._task is not caller and not self._task.done() and self._closing is None
        is_left = self._iterator is not None and not self._is_looping()
        return self._is_transforming or (is_reading and not is_left and self._blocking._is_busy())

    def _call(self, step: Callable[[], _T]) -> "asyncio.Future[_T]":
        self._loop = asyncio.get_running_loop()
        if self._nested_calls is not None:
            future: Future[_T] = Future()
            self._nested_calls.put(functools.partial(run_into, future, step))
            return asyncio.wrap_future(future)
        if self._closing is not None:
            raise ValueError("the subscription is closed")
        return asyncio.wrap_future(self._submit(step))

    def _submit(self, step: Callable[[], _T]) -> Future[_T]:
        future = self._thread.submit(step)
        self._open_calls.add(future)
        future.add_done_callback(self._open_calls.discard)
        return future

    def _call_soon(self, step: Callable[[], _T]) -> "asyncio.Future[_T]":
        """As :meth:`_call`, but the step does not queue behind another task's wait for records."""
        if self._nested_calls is not None or self._closing is not None:
            return self._call(step)
        future: Future[_T] = Future()
        call, waiting = functools.partial(run_into, future, step), self._waiting_calls
        waiting.append(call)
        self._call(lambda: waiting.popleft()() if waiting and waiting[0] is call else None)
        return asyncio.wrap_future(future)

    def _call_back(self, function: Callable[[_T], object], argument: _T) -> Any:
        """Runs the application's function on the event loop, for the subscription's thread."""
        calls: queue.SimpleQueue[Callable[[], None] | None] = queue.SimpleQueue()

        async def run() -> object:
            CALLED_BY.set(self)
            outer, self._nested_calls = self._nested_calls, calls
            try:
                return await _finished(function(argument))
            finally:
                self._nested_calls = outer

        assert self._loop is not None
        result = asyncio.run_coroutine_threadsafe(run(), self._loop)
        result.add_done_callback(lambda _: calls.put(None))
        while call := calls.get():
            call()
        return result.result()


def _make_calls(calls: deque[Callable[[], None]]) -> None:
    while calls:
        calls.popleft()()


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
        return await _finished(function(argument))

    return lambda argument: asyncio.run_coroutine_threadsafe(run(argument), loop)


async def _handled(result: object) -> None:
    result = await _finished(result)
    if inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise UnusableHandler()


async def _finished(result: object) -> object:
    while inspect.isawaitable(result) or isinstance(result, Future):
        result = await (asyncio.wrap_future(result) if isinstance(result, Future) else result)
    await let_tasks_begin()
    return result
