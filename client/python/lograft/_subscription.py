"""Reads topics, alone or in a group, through the failures of brokers."""

import threading
import time
from collections.abc import Callable, Iterable, Iterator

from ._connection import LOG, PROBE_TIMEOUT, Connection, Link, Retries
from ._credit import GrowingCredit
from ._errors import LograftError
from ._reading import FENCED, MISSING, Reading, to_positions
from ._records import Message, Record
from ._stream import QueuedStream
from ._topic_changes import TopicChanges
from ._transactions import add_messages, transact
from .v1 import log_service_pb2 as log
from .v1 import metadata_pb2

_TICK = 0.1
_COMMIT_INTERVAL = 1.0
_COMMIT_TIMEOUT = 30.0
_CLOSE_TIMEOUT = 10.0
_TRANSFORM_SECONDS = 1.0


class Subscription:
    """Records to iterate over, once and on one thread. Only :meth:`stop` may be called from elsewhere.

    A record counts as handled when you ask for the next one, and only handled records are committed. So the record at
    which you leave the loop, by `break` or an exception, is delivered again.
    """

    def __init__(self, connection: Connection, start: log.SubscribeRequest.Start, *, grows: bool = False) -> None:
        self._grows = grows
        self._connection = connection
        self._start = start
        self._retries = Retries()
        self._stream: QueuedStream[log.SubscribeResponse] | None = None
        self._reading = Reading(lambda request: None, has_group=False)
        self._changes = TopicChanges()
        self._current: list[Record] = []
        self._deferred: list[log.SubscribeResponse] = []
        self._commit_due = 0.0
        self._owner: threading.Thread | None = None
        self._has_missed_topic = False
        self._is_stopped = False

    def __iter__(self) -> Iterator[Record]:
        for batch in self.batches(1):
            yield batch[0]

    def batches(self, max_records: int = 500) -> Iterator[list[Record]]:
        """Iterates over lists of records. A list counts as handled when you ask for the next one."""
        if max_records < 1:
            raise ValueError(f"max_records {max_records} is below 1")
        self._begin()
        try:
            while records := self._next(max_records):
                self._current = records
                yield list(records)
                self._mark_handled()
        finally:
            self.close()

    def transform(
        self, transactional_id: str, function: Callable[[Record], Iterable[Message]], *, max_records: int = 500
    ) -> None:
        """Writes the function's messages for each record exactly once, until :meth:`stop` is called.

        The results of up to `max_records` records and their offsets are one transaction. A slow function gets only as
        many as it handles in about a second. After a failure the function is called again for these records. Each
        running process needs its own `transactional_id`.
        """
        if not self._start.group or max_records < 1:
            raise ValueError("transform needs a group, and max_records of at least 1")
        self._start.transactional = True
        self._begin()
        try:
            count = 1
            while records := self._next(count):
                request = log.TransactRequest(
                    transactional_id=transactional_id,
                    group=self._start.group,
                    membership=self._reading.membership,
                    commits=to_positions({(each.topic, each.partition): each.offset + 1 for each in records}),
                )
                began = time.monotonic()
                add_messages(request, (message for record in records for message in function(record)))
                count = min(_records_per_transaction(count, len(records), time.monotonic() - began), max_records)
                self._transact(request)
        finally:
            self.close()

    def commit(self) -> None:
        """Commits now, including the current record, and waits for the broker. Raises LograftError if that fails."""
        if not self._start.group or self._stream is None:
            raise ValueError("commit needs a group, and is called inside the loop")
        self._mark_handled()
        self._await_commits(self._stream)

    def stop(self) -> None:
        """Ends the loop after the current record, which is committed. Safe in a signal handler and from any thread."""
        self._is_stopped = True

    def close(self, timeout: float | None = None) -> None:
        """Commits what was handled, and leaves the group. The end of the loop does that too."""
        self.stop()
        stream = self._stream
        if stream is None or self._owner is not threading.current_thread():
            return
        try:
            self._reading.commit()
            stream.finish()
            seconds = _CLOSE_TIMEOUT if timeout is None else min(timeout, _CLOSE_TIMEOUT)
            deadline = time.monotonic() + seconds
            while self._start.group and not stream.has_ended:
                if time.monotonic() > deadline:
                    raise LograftError("REQUEST_TIMED_OUT", f"no answer within {seconds:.2g} s")
                if response := stream.receive(_TICK):
                    self._reading.on_response(log.SubscribeResponse(committed=response.committed))
        except LograftError as error:
            LOG.warning("the last offsets may not be committed: %s", error)
        finally:
            self._disconnect()

    def _begin(self) -> None:
        if self._owner is not None:
            raise ValueError("a subscription is read only once; subscribe again")
        self._owner = threading.current_thread()

    def _next(self, count: int) -> list[Record]:
        """Waits for records. Empty once the subscription is stopped."""
        wait = 0.0
        while not self._is_stopped:
            try:
                self._receive(self._stream or self._connect(), wait)
            except LograftError as error:
                self._recover(error, self._retries.allows(error))
                continue
            if time.monotonic() >= self._commit_due:
                self._reading.commit()
                self._commit_due = time.monotonic() + _COMMIT_INTERVAL
            if records := self._reading.take(count, time.monotonic()):
                return records
            wait = _TICK
        return []

    def _connect(self) -> QueuedStream[log.SubscribeResponse]:
        stream = self._stream = QueuedStream(self._connection.open(), "LogService/Subscribe", log.SubscribeResponse)
        if not self._start.group:
            self._update_start_positions(stream.link)
        self._reading = Reading(stream.send, bool(self._start.group), GrowingCredit() if self._grows else None)
        stream.send(log.SubscribeRequest(start=self._start))
        return stream

    def _update_start_positions(self, link: Link) -> None:
        """Continues after the handled records, and at the start of added partitions, as an unbroken stream would."""
        resumed = {(at.topic, at.partition): at.offset for at in self._start.positions} | self._reading.positions
        request = metadata_pb2.DescribeTopicsRequest(names={*self._start.topics, *(topic for topic, _ in resumed)})
        described = link.call("MetadataService/DescribeTopics", request, metadata_pb2.DescribeTopicsResponse, PROBE_TIMEOUT)
        added = {each: 0 for each in self._changes.added_partitions(described.topics) if each[0] in self._start.topics}
        del self._start.positions[:]
        self._start.positions.extend(to_positions(added | resumed))
        self._start.topic_ids.update(self._changes.first_ids())

    def _receive(self, stream: QueuedStream[log.SubscribeResponse], wait: float) -> None:
        """Takes in all responses that are there, so that a revocation does not wait behind buffered records."""
        while response := self._deferred.pop(0) if self._deferred else stream.receive(wait):
            self._retries.succeeded()
            self._reading.on_response(response)
            if self._start.resolve_positions:
                # Without a commit, the next stream would begin at a later end of the log.
                for at in response.assigned:
                    if at.offset >= 0:
                        self._reading.advance((at.topic, at.partition), at.offset)
                self._reading.commit()
            wait = 0.0
        if stream.has_ended:
            raise LograftError("UNAVAILABLE", f"{stream.link.address} ended the stream")

    def _mark_handled(self) -> None:
        for record in self._current:
            self._reading.advance((record.topic, record.partition), record.offset + 1)
        self._current = []

    def _await_commits(self, stream: QueuedStream[log.SubscribeResponse]) -> None:
        self._reading.commit_failure = None
        self._reading.commit()
        deadline = time.monotonic() + _COMMIT_TIMEOUT
        while self._reading.unanswered_commits > 0:
            if time.monotonic() > deadline or stream.has_ended:
                raise LograftError("REQUEST_TIMED_OUT", "the commit was not answered")
            if response := stream.receive(_TICK):
                # The application still works on a record, so no partition may be released yet.
                self._reading.on_response(log.SubscribeResponse(committed=response.committed))
                response.ClearField("committed")
                self._deferred.append(response)
        if self._reading.commit_failure:
            raise self._reading.commit_failure

    def _transact(self, request: log.TransactRequest) -> None:
        assert self._stream is not None
        try:
            # The commit of a start position must not overtake the transaction.
            self._await_commits(self._stream)
            transact(self._stream.link, request)
            self._has_missed_topic = False
        except LograftError as error:
            # The next stream has no records of a deleted topic. So if a topic is missing again, it is one of the results.
            is_first_miss = error.code in MISSING and not self._has_missed_topic
            self._has_missed_topic = error.code in MISSING
            is_retried = is_first_miss or self._retries.allows(error) or error.code in (*FENCED, "TRANSACTION_ABORTED")
            # The next stream begins after the last transaction that was committed.
            self._recover(error, is_retried)

    def _recover(self, error: LograftError, is_retried: bool) -> None:
        if self._stream is not None and error.retriable:
            self._connection.avoid(self._stream.link)
        self._disconnect()
        if not is_retried:
            raise error
        time.sleep(self._retries.pause("reading", error))

    def _disconnect(self) -> None:
        if self._stream is not None:
            self._stream.close()
        self._stream = None
        self._deferred.clear()


def _records_per_transaction(before: int, handled: int, seconds: float) -> int:
    """Keeps transactions short, because partitions are released only between them.

    A member that releases too late is fenced and joins again, which would make the next member release too late.
    The count grows only step by step, because a few fast records say little about the next ones.
    """
    return max(1, min(max(before, 2 * handled), int(handled * _TRANSFORM_SECONDS / max(seconds, 1e-9))))
