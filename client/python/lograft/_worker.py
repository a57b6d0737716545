"""Works on a queue, through the failures of brokers."""

import contextlib
import functools
import time
from collections.abc import Callable
from concurrent.futures import Future

from ._connection import LOG, Connection, Retries
from ._errors import LograftError, of_failure
from ._handling import CALLED_BY, Delivery, Handling, UnusableHandler
from ._records import from_wire
from ._shield import shielded
from ._stream import QueuedStream
from ._thread_pool import ThreadPool
from ._tracing import processing
from .v1 import log_service_pb2 as log

_TICK = 0.1
_CLOSE_TIMEOUT = 10.0


class Worker:
    """A worker of a queue. Call :meth:`process` once. :meth:`stop` may be called from anywhere."""

    def __init__(self, connection: Connection, start: log.WorkRequest.Start) -> None:
        self._connection = connection
        self._start = start
        self._retries = Retries()
        self._is_stopped = False
        self._fault: BaseException | None = None
        self._is_working = False
        self._running: set[Future[None]] = set()
        """The jobs of all streams, also of broken ones."""

    def process(self, handler: Callable[[Delivery], object], *, concurrency: int = 1, renew: bool = True) -> None:
        """Runs the handler for each record, on this many threads, until :meth:`stop` is called.

        A return acknowledges the record, and an exception retries it. See also :class:`Retry` and :class:`Reject`.
        A coroutine or future that the handler returns is awaited first, and so are the records that it has published.
        A generator is refused with TypeError. An interrupt acts as :meth:`stop`, and is raised at the end.

        :param renew: if False, the record of a handler that runs longer than the queue's lease is delivered again.
        """
        if concurrency < 1:
            raise ValueError(f"concurrency {concurrency} is below 1")
        self._start.renew_manually = not renew
        handling = Handling(handler)
        shielded(lambda: self._work(handling, concurrency), self.stop)
        if self._fault is not None:
            raise self._fault

    def stop(self) -> None:
        """Takes no more records. :meth:`process` returns once the running handlers have ended."""
        self._is_stopped = True

    def _is_caller(self) -> bool:
        """True in a handler of this worker, which cannot wait for its own end."""
        return CALLED_BY.get() is self and self._is_working

    def _is_busy(self) -> bool:
        return self._is_working

    def _work(self, handling: Handling, concurrency: int) -> None:
        self._is_working = True
        try:
            with contextlib.closing(handling), contextlib.closing(ThreadPool(concurrency, "lograft-worker")) as pool:
                while not self._is_stopped:
                    self._use_one_stream(handling, pool, concurrency)
        finally:
            self._is_working = False

    def _use_one_stream(self, handling: Handling, pool: ThreadPool, concurrency: int) -> None:
        stream = None
        try:
            stream = QueuedStream(self._connection.open(), "LogService/Work", log.WorkResponse, log.WorkRequest())
            self._serve(stream, handling, pool, concurrency)
        except LograftError as error:
            if not self._retries.allows(error):
                raise
            if stream:
                self._connection.avoid(stream.link)
            time.sleep(self._retries.pause("working", error))
        finally:
            if stream:
                stream.close()

    def _serve(self, stream: QueuedStream[log.WorkResponse], handling: Handling, pool: ThreadPool, concurrency: int) -> None:
        """Jobs of broken streams keep their threads. This stream gets the credit for each of them when it ends."""
        inherited = set(self._running)
        stream.send(log.WorkRequest(start=self._start, credit=max(0, concurrency - len(inherited))))
        owed = min(0, concurrency - len(inherited))
        last_id = 0
        while not self._is_stopped or self._running:
            for delivery in self._receive(stream):
                last_id = delivery.id
                if self._is_stopped:
                    stream.send(log.WorkRequest(settle=[_untried(delivery)]))
                else:
                    self._running.add(pool.submit(functools.partial(self._run, stream, handling, delivery)))
            ended = {each for each in self._running if each.done()}
            self._running -= ended
            owed += len(ended & inherited)
            if owed > 0 and not self._is_stopped:
                stream.send(log.WorkRequest(credit=owed))
                owed = 0
            for each in ended:
                each.result()
            if stream.has_ended:
                raise LograftError("UNAVAILABLE", f"{stream.link.address} ended the stream")
        stream.send(log.WorkRequest(last_received_id=last_id))
        self._leave(stream)

    def _run(self, stream: QueuedStream[log.WorkResponse], handling: Handling, delivery: log.WorkDelivery) -> None:
        """Runs on a thread of the pool."""
        CALLED_BY.set(self)
        settle = _untried(delivery)
        try:
            if not self._is_stopped:
                record = from_wire(delivery.record)
                span = processing(self._connection, record, self._start.queue, delivery.attempt)
                settle = handling.outcome(Delivery(record, delivery.attempt), span)
        except BaseException as error:
            # An error that is no Exception, such as SystemExit, must not leave the record leased.
            if not isinstance(error, UnusableHandler):
                settle = log.WorkRequest.Settle(action="WORK_ACTION_RETRY", reason="the handler was ended")
            # The stream stays open until the other handlers have settled their records.
            self._fault = error
            self.stop()
        finally:
            settle.id = delivery.id
            stream.send(log.WorkRequest(settle=[settle], credit=0 if self._is_stopped else 1))

    def _leave(self, stream: QueuedStream[log.WorkResponse]) -> None:
        stream.finish()
        deadline = time.monotonic() + _CLOSE_TIMEOUT
        while not stream.has_ended:
            if time.monotonic() > deadline:
                raise LograftError("REQUEST_TIMED_OUT", "the last settlements were not answered")
            self._receive(stream)

    def _receive(self, stream: QueuedStream[log.WorkResponse]) -> list[log.WorkDelivery]:
        response = stream.receive(_TICK)
        if response is None:
            return []
        self._retries.succeeded()
        if response.warning:
            LOG.warning("%s", response.warning)
        for result in response.settled:
            if result.HasField("failure"):
                LOG.warning("a record may be delivered again: %s", of_failure(result.failure))
        if response.lost:
            LOG.warning("the leases of %d records ended before their handlers; they are delivered again", len(response.lost))
        return list(response.deliveries)


def _untried(delivery: log.WorkDelivery) -> log.WorkRequest.Settle:
    return log.WorkRequest.Settle(id=delivery.id, action="WORK_ACTION_UNTRIED")
