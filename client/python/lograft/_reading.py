"""The state of one Subscribe stream. It has no thread and no socket."""

import math
import time
from collections import deque
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass

from ._connection import LOG
from ._credit import GrowingCredit
from ._errors import LograftError, of_failure
from ._handled_offsets import HandledOffsets
from ._records import Partition, Record, from_wire, unpack
from ._shield import is_aborted
from .v1 import log_service_pb2 as log

# Another member has the partition now, and gets its uncommitted records again.
FENCED = ("ILLEGAL_GENERATION", "UNKNOWN_MEMBER")
MISSING = ("UNKNOWN_TOPIC", "UNKNOWN_PARTITION")
# The group takes the partitions of a deleted topic away too, and the stream goes on with the others.
_TAKEN_AWAY = (*FENCED, *MISSING)
# A batch may become a transaction, whose size is limited.
_JOINED_BYTES_MAX = 1 << 20
# Each commit is a replicated write, and a fast reader handles hundreds of responses in a second.
_COMMIT_PAUSE = 0.1
TICK = 0.1

Callback = Callable[[list[Partition]], object]


def ignore(partitions: list[Partition]) -> None:
    """The default of each callback."""


@dataclass(frozen=True)
class Callbacks:
    """The application's rebalance callbacks. They may commit, seek and pause."""

    on_assign: Callback = ignore
    on_revoke: Callback = ignore
    on_lost: Callback = ignore


NO_CALLBACKS = Callbacks()


class _Delivery:
    """The records of one response. They are unpacked when they are needed, because their objects take far more memory."""

    def __init__(self, response: log.SubscribeResponse) -> None:
        self.credit = response.credit_used
        self.membership = response.membership
        self._records: deque[Record] = deque()
        self._response: log.SubscribeResponse | None = response

    def records(self) -> deque[Record]:
        """Those that are not taken yet. The caller may change them."""
        if (response := self._response) is not None:
            self._records = deque(map(from_wire, response.records) if response.records else unpack(response.packed_records))
            self._response = None
        return self._records

    def drop(self, partitions: Collection[Partition]) -> None:
        self._records = deque(each for each in self.records() if (each.topic, each.partition) not in partitions)


class Reading:
    """Buffers records, gives credit back, commits what was handled, and releases revoked partitions."""

    def __init__(
        self,
        send: Callable[[log.SubscribeRequest], None],
        has_group: bool,
        credit: GrowingCredit | None = None,
        callbacks: Callbacks = NO_CALLBACKS,
        *,
        commits_start: bool = False,
    ) -> None:
        """:param commits_start: commits where each partition begins, so that no later stream begins at a later end."""
        self._credit = credit
        self._send = send
        self._has_group = has_group
        self._callbacks = callbacks
        self._commits_start = commits_start
        self._deliveries: deque[_Delivery] = deque()
        self.handled = HandledOffsets()
        self._paused: set[Partition] = set()
        """A partition stays here when it is taken away, because the pause may reach the broker after it has come back."""
        self._seeks: dict[Partition, list[log.SubscribeRequest.SeekTarget]] = {}
        """The unanswered seeks, oldest first. The records of their partitions are out of date."""
        self._is_end_reported = False
        self._commit_due = -math.inf
        self.assigned: set[Partition] = set()
        self.positions: dict[Partition, int] = {}
        """The offset after the last handled record, for each assigned partition where it is known."""
        self.unanswered_commits = 0
        self.commit_failure: LograftError | None = None
        self.callback_error: LograftError | None = None
        """What a callback has raised last, which need not be a failure of this stream."""
        self.membership = ""
        """That of the records that were taken last."""

    @property
    def holds_credit(self) -> bool:
        return bool(self._deliveries)

    @property
    def is_at_end(self) -> bool:
        return self._is_end_reported and not self._deliveries and not self._seeks

    @property
    def unanswered_seeks(self) -> int:
        return sum(map(len, self._seeks.values()))

    def continue_from(self, previous: "Reading") -> None:
        """Takes over the partitions, pauses and unanswered seeks of a broken stream without a group."""
        self.assigned = previous.assigned
        self.pause(previous._paused)
        self.seek({partition: targets[-1] for partition, targets in previous._seeks.items()})

    def on_response(self, response: log.SubscribeResponse) -> None:
        """Must not be called while the application handles a record, because it may release that partition."""
        if response.records or response.HasField("packed_records"):
            self._deliveries.append(_Delivery(response))
            self._drop_records(self._seeks)
            self._rewind_paused()
        if response.revoked or response.lost:
            self._is_end_reported = False
        if response.assigned:
            self._on_assigned(response.assigned)
        if response.revoked:
            revoked = _partitions(response.revoked)
            self._call_back(self._callbacks.on_revoke, revoked)
            self.await_sends()
            self.commit()
            self._drop(revoked)
            self._send(log.SubscribeRequest(release=log.SubscribeRequest.Release(partitions=response.revoked)))
        for result in response.committed:
            self._on_committed(result)
        if response.lost:
            LOG.warning("%d partitions were lost; their uncommitted records are delivered again", len(response.lost))
            self._lose(_partitions(response.lost))
        if response.warning:
            LOG.warning("%s", response.warning)
        for sought in response.sought:
            self._on_sought(sought)
        self._is_end_reported |= response.at_end

    def on_stream_end(self) -> None:
        """The stream was the membership, so a group member loses its partitions."""
        self._is_end_reported = False
        if self._has_group:
            self._lose(self.assigned)

    def take(self, count: int, now: float = 0.0) -> list[Record]:
        """Up to `count` records. The records taken before count as handled or dropped.

        Small responses are joined. Otherwise a reader that pays for each batch would never catch up with a steady writer.
        """
        while self._deliveries and not self._deliveries[0].records():
            if now >= self._commit_due:
                self._commit_due = now + _COMMIT_PAUSE
                self.commit()
            used = self._deliveries.popleft().credit
            credit = self._credit.refill(used, now, is_dry=not self._deliveries) if self._credit else used
            self._send(log.SubscribeRequest(credit_bytes=credit))
        if not self._deliveries:
            return []
        self.membership = self._deliveries[0].membership
        taken: list[Record] = []
        size = 0
        for delivery in self._deliveries:
            size += delivery.credit
            if taken and (len(taken) == count or size > _JOINED_BYTES_MAX or delivery.membership != self.membership):
                break
            records = delivery.records()
            taken += [records.popleft() for _ in range(min(count - len(taken), len(records)))]
        return taken

    def rest_of_response(self) -> deque[Record]:
        """After :meth:`take` has returned a record. The caller may take from these, until its next call of this class."""
        return self._deliveries[0].records()

    def put_back(self, records: list[Record]) -> None:
        """Undoes the last :meth:`take`."""
        if records:
            self._deliveries[0].records().extendleft(reversed(records))

    def advance(self, partition: Partition, offset: int) -> None:
        """Notes that the records below the offset are handled."""
        self.positions[partition] = offset
        if self._has_group:
            self.handled.newest[partition] = offset

    def await_sends(self, timeout: float = math.inf) -> bool:
        """Waits for what the handlers have published, so that the next commit has all their records."""
        deadline = time.monotonic() + timeout
        while not self.handled.collect(min(TICK, deadline - time.monotonic())):
            if is_aborted() or time.monotonic() >= deadline:
                return False
        return True

    def commit(self) -> None:
        self.handled.collect()
        if ready := self.handled.ready:
            self._send(log.SubscribeRequest(commit=log.SubscribeRequest.Commit(positions=to_positions(ready))))
            self.unanswered_commits += len(ready)
            ready.clear()

    def seek(self, targets: Mapping[Partition, log.SubscribeRequest.SeekTarget]) -> None:
        """The targets need not name their partitions."""
        if not targets:
            return
        request = log.SubscribeRequest()
        for (topic, partition), target in targets.items():
            request.seek.targets.add(topic=topic, partition=partition).MergeFrom(target)
            self._seeks.setdefault((topic, partition), []).append(target)
        self._drop_records(targets)
        self._send(request)

    def pause(self, partitions: set[Partition]) -> None:
        if partitions:
            self._paused |= partitions
            self._send(log.SubscribeRequest(pause=_to_wire(partitions)))
            self._rewind_paused()

    def resume(self, partitions: set[Partition]) -> None:
        if paused := partitions & self._paused:
            self._paused -= paused
            self._send(log.SubscribeRequest(resume=_to_wire(paused)))

    def _rewind_paused(self) -> None:
        """Has the broker send the buffered records of paused partitions again. Here they would hold the others' credit."""
        firsts: dict[Partition, log.SubscribeRequest.SeekTarget] = {}
        for delivery in self._deliveries if self._paused else ():
            for record in delivery.records():
                if (partition := (record.topic, record.partition)) in self._paused and partition not in firsts:
                    firsts[partition] = log.SubscribeRequest.SeekTarget(offset=record.offset)
        self.seek(firsts)

    def _on_assigned(self, assigned: Iterable[log.SubscribeResponse.AssignedPartition]) -> None:
        offsets = {(each.topic, each.partition): each.offset for each in assigned}
        for partition, offset in offsets.items():
            if offset >= 0:
                self.positions[partition] = offset
                if self._commits_start:
                    self.advance(partition, offset)
        if self._commits_start:
            self.commit()
        self._is_end_reported = False
        if added := offsets.keys() - self.assigned:
            self.assigned |= added
            self.resume(added)
            self._call_back(self._callbacks.on_assign, sorted(added))

    def _on_sought(self, result: log.SubscribeResponse.SeekResult) -> None:
        partition = result.topic, result.partition
        del self._seeks[partition][0]
        if not self._seeks[partition]:
            del self._seeks[partition]
        if result.HasField("failure"):
            LOG.warning("the seek in %s-%d had no effect: %s", *partition, of_failure(result.failure))
        else:
            self.positions[partition] = result.offset
        self._is_end_reported = False

    def _on_committed(self, result: log.SubscribeResponse.CommitResult) -> None:
        self.unanswered_commits -= 1
        if not result.HasField("failure"):
            return
        error = self.commit_failure = of_failure(result.failure)
        if not error.retriable and error.code not in _TAKEN_AWAY:
            raise error
        partition = result.topic, result.partition
        LOG.warning("offset %d of %s-%d was not committed: %s", result.offset, *partition, error)
        if error.retriable and self.positions.get(partition) == result.offset:
            self.handled.ready[partition] = result.offset

    def _lose(self, partitions: Collection[Partition]) -> None:
        # A partition that was released too late is reported as lost too, but the application knows that it is gone.
        lost = sorted(self.assigned.intersection(partitions))
        self._drop(list(partitions))
        if lost:
            self._call_back(self._callbacks.on_lost, lost)

    def _call_back(self, callback: Callback, partitions: list[Partition]) -> None:
        try:
            callback(partitions)
        except LograftError as error:
            self.callback_error = error
            raise

    def _drop(self, partitions: Collection[Partition]) -> None:
        self.handled.drop(set(partitions))
        self._drop_records(set(partitions))
        for partition in partitions:
            self.assigned.discard(partition)
            self.positions.pop(partition, None)

    def _drop_records(self, partitions: Collection[Partition]) -> None:
        """Their credit goes back with that of the handled records."""
        for delivery in self._deliveries if partitions else ():
            delivery.drop(partitions)


def _partitions(partitions: Iterable[log.TopicPartition]) -> list[Partition]:
    return sorted((each.topic, each.partition) for each in partitions)


def _to_wire(partitions: Iterable[Partition]) -> log.SubscribeRequest.Partitions:
    named = [log.TopicPartition(topic=topic, partition=partition) for topic, partition in sorted(partitions)]
    return log.SubscribeRequest.Partitions(partitions=named)


def to_positions(offsets: dict[Partition, int]) -> list[log.SubscribeRequest.Position]:
    return [
        log.SubscribeRequest.Position(topic=topic, partition=partition, offset=offset)
        for (topic, partition), offset in offsets.items()
    ]
