"""Works on a queue, through the failures of brokers."""

import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass

from ._connection import LOG, Connection, Retries
from ._errors import LograftError, of_failure
from ._records import Record, from_wire
from ._stream import QueuedStream
from .v1 import log_service_pb2 as log

_TICK = 0.1
_CLOSE_TIMEOUT = 10.0
_REASON_LENGTH = 200


@dataclass(frozen=True)
class Delivery:
    """A record of a queue."""

    record: Record
    attempt: int
    """1 for the first delivery."""


class Retry(Exception):
    """Raised by a handler to choose the pause before the next attempt, in seconds."""

    def __init__(self, reason: str = "", *, after: float | None = None) -> None:
        super().__init__(reason)
        self.after = after


class Reject(Exception):
    """Raised by a handler to send the record to the dead-letter topic at once. Its text is the reason."""


class Worker:
    """A worker of a queue. Call :meth:`process` once. :meth:`stop` may be called from anywhere."""

    def __init__(self, connection: Connection, start: log.WorkRequest.Start) -> None:
        self._connection = connection
        self._start = start
        self._retries = Retries()
        self._is_stopped = False

    def process(self, handler: Callable[[Delivery], object], *, concurrency: int = 1) -> None:
        """Runs the handler for each record, on this many threads, until :meth:`stop` is called.

        A return acknowledges the record, and an exception retries it. See also :class:`Retry` and :class:`Reject`.
        """
        if concurrency < 1:
            raise ValueError(f"concurrency {concurrency} is below 1")
        while not self._is_stopped:
            stream = QueuedStream(self._connection.open(), "LogService/Work", log.WorkResponse)
            try:
                self._serve(stream, handler, concurrency)
            except LograftError as error:
                if not self._retries.allows(error):
                    raise
                self._connection.avoid(stream.link)
                time.sleep(self._retries.pause("working", error))
            finally:
                stream.close()

    def stop(self) -> None:
        """Takes no more records. :meth:`process` returns once the running handlers have ended."""
        self._is_stopped = True

    def _serve(
        self, stream: QueuedStream[log.WorkResponse], handler: Callable[[Delivery], object], concurrency: int
    ) -> None:
        """Even if the stream fails, its handlers end first, so that they never overlap with those of the next."""

        def run(delivery: log.WorkDelivery) -> None:
            # An error that is no Exception, such as SystemExit, must not leave the record leased.
            settle = log.WorkRequest.Settle(action="WORK_ACTION_RETRY", reason="the handler was ended")
            try:
                settle = _outcome(handler, Delivery(from_wire(delivery.record), delivery.attempt))
            finally:
                settle.id = delivery.id
                stream.send(log.WorkRequest(settle=[settle], credit=0 if self._is_stopped else 1))

        stream.send(log.WorkRequest(start=self._start, credit=concurrency))
        running: list[Future[None]] = []
        with ThreadPoolExecutor(concurrency, "lograft-worker") as pool:
            while not self._is_stopped or running:
                for delivery in self._receive(stream):
                    if self._is_stopped:
                        untried = log.WorkRequest.Settle(id=delivery.id, action="WORK_ACTION_UNTRIED")
                        stream.send(log.WorkRequest(settle=[untried]))
                    else:
                        running.append(pool.submit(run, delivery))
                for ended in [each for each in running if each.done()]:
                    running.remove(ended)
                    ended.result()
                if stream.has_ended:
                    raise LograftError("UNAVAILABLE", f"{stream.link.address} ended the stream")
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
        for result in response.settled:
            if result.HasField("failure"):
                LOG.warning("a record may be delivered again: %s", of_failure(result.failure))
        return list(response.deliveries)


def _outcome(handler: Callable[[Delivery], object], delivery: Delivery) -> log.WorkRequest.Settle:
    try:
        handler(delivery)
    except Reject as rejection:
        return log.WorkRequest.Settle(action="WORK_ACTION_REJECT", reason=_reason(str(rejection)))
    except Retry as retry:
        pause_ms = None if retry.after is None else max(0, int(retry.after * 1000))
        return log.WorkRequest.Settle(action="WORK_ACTION_RETRY", reason=_reason(str(retry)), pause_ms=pause_ms)
    except Exception as error:
        at = delivery.record
        LOG.warning("the handler failed on %s-%d@%d", at.topic, at.partition, at.offset, exc_info=True)
        return log.WorkRequest.Settle(action="WORK_ACTION_RETRY", reason=_reason(repr(error)))
    return log.WorkRequest.Settle(action="WORK_ACTION_ACK")


def _reason(text: str) -> str:
    """A message takes only valid Unicode."""
    return text[:_REASON_LENGTH].encode(errors="replace").decode()
