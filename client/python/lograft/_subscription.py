"""Reads topics, alone or in a group, through the failures of brokers."""

import contextlib
import itertools
import math
import operator
import sys
import threading
import time
import uuid
from collections import deque
from collections.abc import Callable, Generator, Iterable, Iterator
from datetime import datetime
from typing import Any, TypeVar, overload

from . import _process
from ._connection import LOG, PROBE_TIMEOUT, Connection, Link, Retries
from ._credit import GrowingCredit
from ._errors import LograftError, broker_too_old
from ._handler_sends import TRACKERS, SendTracker
from ._handling import CALLED_BY, Handling
from ._reading import FENCED, NO_CALLBACKS, TICK, Callbacks, Reading, to_positions
from ._records import Partition, Record, epoch_ms
from ._shield import shielded
from ._stage import Stage, Transformation
from ._subscribe_stream import SubscribeStream
from ._subscription_state import State
from ._timeouts import DEFAULT_TIMEOUTS, Pace
from ._topic_changes import TopicChanges
from ._tracing import processing
from .v1 import log_service_pb2 as log
from .v1 import metadata_pb2

_T = TypeVar("_T")

_CLOSE_TIMEOUT = 10.0
_ASSIGNMENT_TIMEOUT = 30.0
POLLED_AFTER_END = "the subscription has ended; check has_ended before you poll"


class Subscription:
    """Records to iterate over or to poll, once and on one thread. Only :meth:`stop` may be called from elsewhere.

    A record counts as handled when you ask for the next one. It is committed once the records that you have published
    meanwhile are written. So the record at which you leave the loop, by `break` or an exception, is delivered again.

    An interrupt while the subscription reads closes it. Any other call that is interrupted has its whole effect or none.
    """

    def __init__(
        self,
        connection: Connection,
        start: log.SubscribeRequest.Start,
        *,
        grows: bool = False,
        callbacks: Callbacks = NO_CALLBACKS,
        idle_timeout: float | None = None,
        extends_interval: bool = False,
    ) -> None:
        self._grows = grows
        self._connection = connection
        self._start = start
        self._has_group = bool(start.group)
        self._callbacks = callbacks
        self._idle_timeout = math.inf if idle_timeout is None else idle_timeout
        self._pace = Pace(start.max_poll_interval_ms / 1000, may_extend=extends_interval)
        self._retries = Retries()
        self._stream: SubscribeStream | None = None
        self._reading = Reading(lambda request: None, has_group=False)
        self._changes = TopicChanges()
        self._current: list[Record] = []
        """The records that the application holds, and that do not count as handled yet."""
        self._buffered: deque[Record] | None = None
        """The records that may follow a single current one without further steps. Each other call ends that."""
        self._passed: Record | None = None
        """The last handled record that the reading has not been told of. It stands for the earlier ones of its partition."""
        self._sends = SendTracker()
        self._has_raised_send_failure = False
        self._has_dropped_current = False
        """True if the subscription was closed while the application held records."""
        self._commit_error: LograftError | None = None
        """What :meth:`commit` has raised last. A callback may pass it on."""
        self._while_waiting: Callable[[], None] = lambda: None
        """Runs on the owner's thread while no record is there. It may commit, seek, pause and resume."""
        self._taken_count = 0
        self._taken_at = 0.0
        self._idle_since: float | None = None
        self._owner: threading.Thread | None = None
        self._state = State.POLLING
        """Changes by single assignments, so that an interrupt cannot leave half a transition."""
        self._is_inside = False
        """True while the owner is in a call of this class, which a callback or a signal handler may interrupt."""
        self._is_stopped = False
        """Any thread and any signal handler may set it, in any state. It is never cleared."""

    def __enter__(self) -> "Subscription":
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def __iter__(self) -> Iterator[Record]:
        return self._iterate(State.ITERATING, 1, operator.itemgetter(0), self._following)

    def batches(self, max_records: int = 500) -> Iterator[list[Record]]:
        """Iterates over lists of records. A list counts as handled when you ask for the next one."""
        return self._iterate(State.ITERATING, max_records, list)

    def process(self, handler: Callable[[Record], object]) -> None:
        """Calls the handler for each record, until the subscription ends. Only its return confirms the record.

        An exception closes the subscription, and is raised. A coroutine or future that the handler returns is awaited.
        """
        self._process(Handling(handler), None)

    def process_batches(self, handler: Callable[[list[Record]], object], *, max_records: int = 500) -> None:
        """As :meth:`process`, for lists of records. If the handler fails, its whole list is delivered again."""
        _check_count(max_records)
        self._process(Handling(handler), max_records)

    def poll(self, timeout: float = 1.0, max_records: int = 500) -> list[Record]:
        """Waits up to `timeout` seconds for records. The list counts as handled at the next poll or commit.

        The list is empty if none came, or if the subscription :attr:`has_ended`. Once a poll has returned empty for that
        reason, the next one raises ValueError.
        """
        _check_count(max_records)
        if self._state.is_looping or self._is_inside:
            raise ValueError("poll is not called in a loop over the subscription, or in a callback")
        if self._state.is_end_polled:
            raise ValueError(POLLED_AFTER_END)
        self._owner = threading.current_thread()
        try:
            if not self._next(max_records, time.monotonic() + timeout) and self._is_stopped:
                self._state = self._state.after_end_is_polled()
                self.close()
            return list(self._current)
        except BaseException:
            self.close()
            raise

    @overload
    def transform(self, function: Transformation, /, *, max_records: int = 500) -> None: ...

    @overload
    def transform(self, transactional_id: str, function: Transformation, *, max_records: int = 500) -> None: ...

    def transform(self, transactional_id: Any = None, function: Any = None, *, max_records: int = 500) -> None:
        """Writes the function's messages for each record exactly once, until the subscription ends.

        The results of up to `max_records` records and their offsets are one transaction. It ends earlier if it would
        exceed a limit of the broker. A slow function gets only as many records as it handles in about a second. After a
        failure the function is called again for these records.

        :param transactional_id: each running process needs its own. By default it is the group's name with a random suffix.
        """
        transactional_id, function = id_and_function(transactional_id, function)
        if not self._has_group or max_records < 1:
            raise ValueError("transform needs a group, and max_records of at least 1")
        if self._owner is not None:
            raise ValueError("a subscription is read only once; subscribe again")
        self._start.transactional = True
        chosen_id = f"{self._start.group}-{uuid.uuid4()}" if transactional_id is None else transactional_id
        self._run_loop(State.TRANSFORMING, lambda: Stage(self, function).run(chosen_id, max_records))

    def trace(self, record: Record) -> contextlib.AbstractContextManager[None]:
        """For a `with` around your work on a record, which then continues its trace. Does nothing without OpenTelemetry."""
        return processing(self._connection, record, self._start.group)

    def commit(self) -> None:
        """Commits now, including the current record, and waits for its sends and for the broker. Raises LograftError.

        In a handler of :meth:`process` or :meth:`process_batches`, it commits only the earlier records.
        """
        if not self._has_group or self._owner is None or self._has_dropped_current:
            raise ValueError("commit needs a group, and is called inside the loop or after a poll")
        # The application holds no record while there is no stream.
        if (stream := self._stream) is not None:
            self._whole(lambda: self._commit(stream))

    def assignment(self) -> list[Partition]:
        """The (topic, partition) pairs that this subscription reads now. Empty until reading has begun."""
        return sorted(self._reading.assigned)

    def seek(self, topic: str, partition: int, offset: int) -> None:
        """Continues an assigned partition at this offset. The records that you hold from there on are not committed."""
        if offset < 0:
            raise ValueError(f"the offset {offset} is negative")
        self._seek([(topic, partition)], log.SubscribeRequest.SeekTarget(offset=offset))

    def seek_to_beginning(self, partitions: Iterable[Partition] | None = None) -> None:
        """Continues at the oldest record of these partitions, or of all assigned ones."""
        self._seek(partitions, log.SubscribeRequest.SeekTarget(end="OFFSET_RESET_EARLIEST"))

    def seek_to_end(self, partitions: Iterable[Partition] | None = None) -> None:
        """Continues after the newest record of these partitions, or of all assigned ones."""
        self._seek(partitions, log.SubscribeRequest.SeekTarget(end="OFFSET_RESET_LATEST"))

    def seek_to_time(self, time: datetime | float, partitions: Iterable[Partition] | None = None) -> None:
        """Continues at the first record at or after a time, which is a datetime or milliseconds since 1970."""
        self._seek(partitions, log.SubscribeRequest.SeekTarget(timestamp_ms=epoch_ms(time)))

    def pause(self, partitions: Iterable[Partition] | None = None) -> None:
        """Returns no more records of these partitions, or of all assigned ones, until they are resumed or reassigned."""
        chosen = self._choose("pause", partitions)
        self._whole(lambda: self._reading.pause(chosen))

    def resume(self, partitions: Iterable[Partition] | None = None) -> None:
        """Continues these paused partitions, or all of them. Other partitions are ignored."""
        chosen = self._reading.assigned if partitions is None else set(partitions)
        self._whole(lambda: self._reading.resume(chosen))

    @property
    def has_ended(self) -> bool:
        """True once no more records come: after :meth:`stop`, `until_end`, `idle_timeout` or a failure."""
        return self._is_stopped and self._stream is None

    def stop(self) -> None:
        """Ends the loop after the current record, which is committed. Safe in a signal handler and from any thread."""
        self._is_stopped = True

    def close(self, timeout: float | None = None) -> None:
        """Commits what was handled, and leaves the group. The end of the loop does that too."""
        self.stop()
        stream, owner = self._stream, self._owner
        if sys.is_finalizing() or self._connection.is_inherited:
            return  # The threads of the stream do not run any more, or run in the parent process.
        if self._is_inside or (owner and owner.is_alive() and owner is not threading.current_thread()):
            return
        self._sends.finish()
        if stream is not None:
            self._inside(lambda: self._close(stream, math.inf if timeout is None else timeout))

    def _close(self, stream: SubscribeStream, timeout: float) -> None:
        dropped, self._current = self._current, []  # A commit in on_revoke must not include them.
        try:
            self._give_up_partitions(stream)
        finally:
            self._has_dropped_current |= bool(dropped)
            shielded(lambda: self._leave(stream, timeout))
        if not self._has_raised_send_failure:
            self._raise_send_failure()

    def _give_up_partitions(self, stream: SubscribeStream) -> None:
        try:
            if self._has_group and stream.has_failed:
                self._reading.on_stream_end()
            elif self._reading.assigned:
                self._callbacks.on_revoke(self.assignment())
        except LograftError as error:
            if error is not self._commit_error or not (error.retriable or error.code in FENCED):
                raise
            LOG.warning("the last offsets may not be committed: %s", error)

    def _is_owner(self) -> bool:
        return self._owner is threading.current_thread()

    def _is_caller(self) -> bool:
        """True if a callback or a signal handler has interrupted this thread's reading, and so cannot wait for its end."""
        if not self._is_owner():
            return self._is_inside and CALLED_BY.get() is self  # An async handler runs on a thread of its own.
        return self._is_inside or ((self._state.is_looping or bool(self._current)) and _process.is_in_signal_handler())

    def _is_busy(self) -> bool:
        """True while another thread reads. One that has outlasted the poll interval may never come back."""
        owner = self._owner
        if owner is None or owner is threading.current_thread() or not owner.is_alive():
            return False
        is_in_time = time.monotonic() - self._taken_at < min(self._pace.interval, DEFAULT_TIMEOUTS["max_poll_interval"])
        return self._is_inside or (is_in_time and not self.has_ended and (self._state.is_looping or bool(self._current)))

    def _commit_handled(self, timeout: float) -> None:
        """Commits without the current record, if this thread may do so now. The end of the loop reports a failure."""
        if (stream := self._stream) is not None and self._is_owner() and not self._is_inside:
            with contextlib.suppress(LograftError):
                self._whole(lambda: stream.await_commits(self._reading, min(timeout, _CLOSE_TIMEOUT)))

    def _put_back(self) -> None:
        """Undoes the last poll, whose result has not reached the application."""
        self._reading.put_back(self._current)
        self._current, self._taken_count = [], 0
        self._sends.is_open = False
        self._state = self._state.after_poll_is_cancelled()

    def _iterate(
        self, state: State, max_records: int, present: Callable[[list[Record]], _T], following: Callable[[], Iterable[_T]] = tuple
    ) -> Generator[_T, None, None]:
        """The loop also ends in the `try`, so that an interrupt at that point leads to a second attempt."""
        _check_count(max_records)
        self._begin_loop(state)
        try:
            while records := self._next(max_records):
                yield present(records)
                yield from following()
            self._end_loop()
        except BaseException:
            self._end_loop()
            raise

    def _run_loop(self, state: State, loop: Callable[[], None]) -> None:
        """As :meth:`_iterate`, for a loop that calls the application. Closing from there lets the current call finish."""
        self._begin_loop(state)
        try:
            self._inside(loop)
            self._end_loop()
        except BaseException:
            self._end_loop()
            raise

    def _begin_loop(self, state: State) -> None:
        begun = self._state.after_loop_begins(state)
        self._owner = threading.current_thread()
        self._state = begun

    def _end_loop(self) -> None:
        ended = self._state.after_loop_ends()  # A call in the `finally` could be interrupted.
        try:
            self.close()
        finally:
            self._state = ended

    def _process(self, handling: Handling, max_records: int | None) -> None:
        """:param max_records: None for a handler of single records."""

        def loop() -> None:
            while records := self._next(max_records or 1):
                if max_records is not None:
                    handling.call(list(records))
                    continue
                for record in itertools.chain(records[:1], self._following()):
                    with self.trace(record):
                        handling.call(record)

        called_by = CALLED_BY.set(self)
        try:
            self._run_loop(State.HANDLING, loop)
        finally:
            CALLED_BY.reset(called_by)
            handling.close()

    def _inside(self, call: Callable[[], _T]) -> _T:
        """A `finally` would leave the mark behind if its own first step were interrupted."""
        was_inside = self._is_inside
        try:
            self._is_inside, self._buffered = True, None
            self._report_passed()
            result = call()
            self._is_inside = was_inside
            return result
        except BaseException:
            self._is_inside = was_inside
            raise

    def _whole(self, call: Callable[[], None]) -> None:
        """For a call after whose interrupt the application may continue to read."""
        self._inside(lambda: shielded(call))

    def _next(self, count: int, deadline: float = math.inf) -> list[Record]:
        """Confirms the current records, and waits for others. Empty after the deadline, and once the subscription is stopped.

        The caller closes the subscription after any exception.
        """
        if count == 1 and next(self._following(), None):
            return self._current
        return self._inside(lambda: self._await_records(count, deadline))

    def _following(self) -> Iterator[Record]:
        """Each step is a :meth:`_next` of one record. It ends as soon as that would need a wait or a request.

        Most records take this way, and each further call of a function here would slow reading by about a tenth.
        """
        buffered, current, sends = self._buffered, self._current, self._sends
        if not (buffered and current and self._stream):
            return
        is_quiet, clock, due, trackers = self._stream.is_quiet, time.monotonic, self._pace.progress_due, TRACKERS.get
        record = current[0]
        topic, partition = record.topic, record.partition
        while buffered and self._buffered is buffered and not self._is_stopped and is_quiet() and (now := clock()) < due:
            if sends.sends:
                self._hold_for_sends()
                if self._reading.handled.failure or self._reading.handled.is_full:
                    self._buffered = None
                    return
            self._passed, self._taken_at = record, now
            record = current[0] = buffered.popleft()
            if record.partition != partition or record.topic != topic:
                self._report_passed()
                topic, partition = record.topic, record.partition
            if sends.is_open and sends not in trackers():
                sends.join()
            yield record

    def _report_passed(self) -> None:
        if (record := self._passed) is not None:
            self._reading.advance((record.topic, record.partition), record.offset + 1)
            self._passed = None

    def _await_records(self, count: int, deadline: float) -> list[Record]:
        self._mark_handled()
        self._sends.is_open = False
        now = time.monotonic()
        if self._idle_since is None:
            self._idle_since = now
            self._pace.on_handled(self._taken_count, now - self._taken_at if self._taken_count else 0.0)
        wait = 0.0
        while not self._is_stopped:
            self._receive(wait)
            now = time.monotonic()
            if self._stream is not None and not self._is_stopped:
                self._show_progress(now)
                self._reading.handled.collect()
                self._raise_send_failure()
                if self._reading.handled.is_full:
                    self._idle_since = now
                elif records := self._reading.take(min(count, self._pace.records_max), now):
                    self._hand_out(records, now)
                    return records
            if self._reading.is_at_end or now - self._idle_since >= self._idle_timeout:
                self.stop()
            if now >= deadline:
                break
            # Without a group, a seek or a pause would wait for the partitions.
            if self._has_group or self._reading.assigned:
                self._while_waiting()
            wait = min(TICK, deadline - now)
        return []

    def _hand_out(self, records: list[Record], now: float) -> None:
        self._current, self._taken_count, self._taken_at, self._idle_since = records, len(records), now, None
        self._buffered = self._reading.rest_of_response() if len(records) == 1 else None
        if self._has_group:
            self._sends.join()
            self._sends.is_open = True

    def _mark_handled(self) -> None:
        self._hold_for_sends()
        for record in self._current:
            self._reading.advance((record.topic, record.partition), record.offset + 1)
        self._current = []

    def _hold_for_sends(self) -> None:
        self._report_passed()
        if sends := self._sends.take():
            self._reading.handled.hold(sends)

    def _raise_send_failure(self) -> None:
        if failure := self._reading.handled.failure:
            self._has_raised_send_failure = True
            raise failure

    def _commit(self, stream: SubscribeStream) -> None:
        if not self._state.has_handler:
            self._mark_handled()
        self._reading.await_sends()
        try:
            stream.await_commits(self._reading)
        except LograftError as error:
            self._commit_error = error
            raise
        self._raise_send_failure()

    def _show_progress(self, now: float) -> None:
        if self._pace.is_progress_due(now) and self._has_group and self._stream is not None:
            self._reading.commit()
            if self._reading.holds_credit:
                self._stream.show_progress()

    def _receive(self, wait: float) -> None:
        """Takes in all responses that are there, so that a revocation does not wait behind buffered records."""
        try:
            stream = self._stream or self._connect()
            while response := stream.next_response(wait):
                if response is stream.first_response and self._start.report_start and not response.started:
                    raise broker_too_old(stream.link.address)
                self._retries.succeeded()
                self._reading.on_response(response)
                wait = 0.0
            if stream.has_ended:
                raise LograftError("UNAVAILABLE", f"{stream.link.address} ended the stream")
        except LograftError as error:
            is_of_commit = error is self._commit_error
            if error is self._reading.callback_error and not is_of_commit:
                raise
            self._recover(error, self._retries.allows(error) or (is_of_commit and error.code in FENCED))

    def _connect(self) -> SubscribeStream:
        stream = shielded(self._open_stream)
        has_group, previous = self._has_group, self._reading
        if not has_group:
            self._update_start_positions(stream.link)
        if self._pace.extend():
            self._start.max_poll_interval_ms = round(self._pace.interval * 1000)
            LOG.warning("a single record took too long, so max_poll_interval is now %g s", self._pace.interval)
        stream.send(log.SubscribeRequest(start=self._start))
        credit = GrowingCredit() if self._grows else None
        self._reading = Reading(stream.send, has_group, credit, self._callbacks, commits_start=self._start.resolve_positions)
        if not has_group:
            self._reading.continue_from(previous)
        return stream

    def _open_stream(self) -> SubscribeStream:
        self._stream = SubscribeStream(self._connection.open(), self._on_failure)
        return self._stream

    def _update_start_positions(self, link: Link) -> None:
        """Continues after the handled records, and at the start of added partitions, as an unbroken stream would."""
        resumed = {(at.topic, at.partition): at.offset for at in self._start.positions} | self._reading.positions
        request = metadata_pb2.DescribeTopicsRequest(names={*self._start.topics, *(topic for topic, _ in resumed)})
        described = link.call("MetadataService/DescribeTopics", request, metadata_pb2.DescribeTopicsResponse, PROBE_TIMEOUT)
        added = {each: 0 for each in self._changes.added_partitions(described.topics) if each[0] in self._start.topics}
        del self._start.positions[:]
        self._start.positions.extend(to_positions(added | resumed))
        self._start.topic_ids.update(self._changes.first_ids())

    def _on_failure(self, error: LograftError) -> None:
        """Reports at once what the owner would notice only when its handler returns."""
        if self._idle_since is None:
            LOG.warning("the subscription's stream ended while records were being handled: %s", error)

    def _seek(self, partitions: Iterable[Partition] | None, target: log.SubscribeRequest.SeekTarget) -> None:
        if self._start.transactional:
            raise ValueError("transform cannot seek, because it would write the results of a record twice or never")
        chosen = self._choose("seek", partitions)
        self._whole(lambda: self._move(chosen, target))

    def _move(self, chosen: set[Partition], target: log.SubscribeRequest.SeekTarget) -> None:
        self._current = [at for at in self._current if (at.topic, at.partition) not in chosen or at.offset < target.offset]
        self._reading.seek(dict.fromkeys(chosen, target))
        # The next read reports a failed stream. It then repeats the seek, or tells a group member that it lost the partition.
        with contextlib.suppress(LograftError):
            if self._stream is not None:
                self._stream.await_seeks(self._reading)

    def _choose(self, call: str, partitions: Iterable[Partition] | None) -> set[Partition]:
        """Checks the partitions of a call. Without a group they are assigned at once, so the call may precede the loop."""
        if not self._has_group and not self._is_inside:
            self._await_assignment()
        chosen = set(self._reading.assigned if partitions is None else partitions)
        if others := chosen - self._reading.assigned:
            raise ValueError(f"{call} needs assigned partitions, and {sorted(others)} are not; see assignment() and on_assign")
        if partitions is None and self._owner is None:
            raise ValueError(f"a group has assigned no partitions before reading begins; call {call} in on_assign")
        return chosen

    def _await_assignment(self) -> None:
        self._owner = self._owner or threading.current_thread()
        deadline = time.monotonic() + _ASSIGNMENT_TIMEOUT
        while not self._reading.assigned and not self._is_stopped:
            if time.monotonic() > deadline:
                raise LograftError("REQUEST_TIMED_OUT", f"no partitions were assigned within {_ASSIGNMENT_TIMEOUT:g} s")
            try:
                self._inside(lambda: self._receive(TICK))
            except BaseException:
                self.close()
                raise

    def _recover(self, error: LograftError, is_retried: bool) -> None:
        if self._stream is not None and error.retriable:
            self._connection.avoid(self._stream.link)
        self._disconnect()
        self._reading.on_stream_end()
        if not is_retried:
            self.stop()
            raise error
        time.sleep(self._retries.pause("reading", error))

    def _leave(self, stream: SubscribeStream, timeout: float) -> None:
        try:
            if not self._reading.await_sends(timeout):
                LOG.warning("records are delivered again, because what their handlers have published is not written yet")
            self._reading.commit()
            if self._has_group:
                stream.leave(self._reading, min(timeout, _CLOSE_TIMEOUT))
        except LograftError as error:
            LOG.warning("the last offsets may not be committed: %s", error)
        finally:
            self._reading.assigned.clear()
            self._disconnect()

    def _disconnect(self) -> None:
        if self._stream is not None:
            self._stream.close()
        self._stream = None


def id_and_function(transactional_id: Any, function: Any) -> tuple[str | None, Any]:
    """The id may be left out before the function."""
    if function is None:
        transactional_id, function = None, transactional_id
    if not callable(function):
        raise TypeError("transform needs a function that returns the messages for a record")
    return transactional_id, function


def _check_count(max_records: int) -> None:
    if max_records < 1:
        raise ValueError(f"max_records {max_records} is below 1")
