"""What applications write and read."""

import functools
import io
import itertools
import math
import struct
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from .v1 import log_service_pb2 as log

Data = bytes | bytearray | memoryview | str | None
Partition = tuple[str, int]
Headers = Mapping[str, Data] | Sequence[tuple[str, Data]]

_YEAR_1973_MS = 94_694_400_000
_ENTRY = struct.Struct("<qqiii")


@dataclass(frozen=True)
class Message:
    """A record to write. Text is written as UTF-8. A value of None is a tombstone."""

    topic: str
    value: Data
    key: Data = None
    headers: Headers = ()
    partition: int | None = None
    """By default the key chooses the partition, as in Kafka's Java client."""
    timestamp_ms: float | None = None
    """By default the time at which the broker receives the record."""
    deliver_at_ms: float | None = None
    """Queues deliver the record no earlier than this, in milliseconds since 1970."""


@dataclass(frozen=True)
class Published:
    """Where a record was written."""

    topic: str
    partition: int
    """-1 if a transaction was repeated after it had been written, and its message named no partition."""
    offset: int | None
    """None if the record was resent, and the broker no longer knows the offset of the first attempt."""
    duplicate: bool = False
    """Only for a named producer: the record was not written now, because the partition has reached its sequence."""
    unverified: bool = False
    """With `duplicate`: the sequence is too old for the partition to tell whether it was written or skipped."""


@dataclass(frozen=True)
class Record:
    """A record that was read."""

    topic: str
    partition: int
    offset: int
    key: bytes | None
    value: bytes | None
    headers: tuple[tuple[str, bytes | None], ...]
    timestamp_ms: int

    @property
    def text(self) -> str | None:
        """The value as UTF-8 text."""
        return None if self.value is None else self.value.decode()

    def header(self, name: str) -> bytes | None:
        """The value of the last header with this name."""
        return dict(self.headers).get(name)


def to_wire(message: Message) -> log.NewRecord:
    headers = message.headers.items() if isinstance(message.headers, Mapping) else message.headers
    return log.NewRecord(
        key=as_bytes(message.key),
        value=as_bytes(message.value),
        headers=[log.Header(key=name, value=as_bytes(value)) for name, value in headers],
        timestamp_ms=int(message.timestamp_ms) if isinstance(message.timestamp_ms, float) else message.timestamp_ms,
        deliver_at_ms=_deliver_at_ms(message.deliver_at_ms),
    )


def encode(
    value: Data,
    key: bytes | None = None,
    headers: Headers = (),
    timestamp_ms: float | None = None,
    deliver_at_ms: float | None = None,
) -> bytes:
    """A NewRecord.

    Building protobuf's objects would take most of a record's CPU time. So the fields that hold the key and the value are
    written here, and protobuf encodes only the rest.
    """
    value_bytes = value if type(value) is bytes else as_bytes(value)
    record = b"" if key is None else _head(1, len(key)) + key
    if value_bytes is not None:
        record += _head(2, len(value_bytes)) + value_bytes
    if headers or timestamp_ms is not None or deliver_at_ms is not None:
        record += to_wire(Message("", None, None, headers, None, timestamp_ms, deliver_at_ms)).SerializeToString()
    return record


def frame_head(topic: str, partition: int | None, size: int) -> bytes:
    """With an encoded record of this size after it, this is a PublishBatchRequest with that record alone."""
    start = encode_place(topic, partition) + _head(3, size)
    return _head(2, len(start) + size) + start


@functools.lru_cache(maxsize=4096, typed=True)
def encode_place(topic: str, partition: int | None) -> bytes:
    """Raises TypeError or ValueError for what a request cannot carry."""
    if not isinstance(topic, str):
        raise TypeError(f"a topic is a str, not {type(topic).__name__}")
    return log.PublishOneRequest(topic=topic, partition=partition).SerializeToString()


@functools.lru_cache(maxsize=4096)
def _head(field_number: int, size: int) -> bytes:
    """The tag and the length of a field of bytes, or of a message."""
    head = [field_number << 3 | 2]
    while size > 0x7F:
        head.append(size & 0x7F | 0x80)
        size >>= 7
    return bytes([*head, size])


class _Draft:
    """Becomes a Record once its fields are set. The constructor of a frozen dataclass would double the CPU time of reading."""


def from_wire(wire: log.LogRecord) -> Record:
    key, value, headers = wire.key, wire.value, wire.headers
    draft: Any = _Draft()
    draft.topic = wire.topic
    draft.partition = wire.partition
    draft.offset = wire.offset
    draft.key = key if key or wire.HasField("key") else None
    draft.value = value if value or wire.HasField("value") else None
    draft.headers = _pairs(headers) if headers else ()
    draft.timestamp_ms = wire.timestamp_ms
    draft.__class__ = Record
    record: Record = draft
    return record


def unpack(packed: log.PackedRecords) -> list[Record]:
    """Runs for each record that is read, so it calls no function of its own for one without headers."""
    entries, read, headers = _ENTRY.iter_unpack(packed.entries), io.BytesIO(packed.contents).read, iter(packed.headers)
    records: list[Record] = []
    for run in packed.runs:
        topic, partition = run.topic, run.partition
        for offset, timestamp_ms, key_size, value_size, header_count in itertools.islice(entries, run.count):
            draft: Any = _Draft()
            draft.topic = topic
            draft.partition = partition
            draft.offset = offset
            draft.key = read(key_size) if key_size >= 0 else None
            draft.value = read(value_size) if value_size >= 0 else None
            draft.headers = _pairs(itertools.islice(headers, header_count)) if header_count else ()
            draft.timestamp_ms = timestamp_ms
            draft.__class__ = Record
            records.append(draft)
    return records


def _pairs(headers: Iterable[log.Header]) -> tuple[tuple[str, bytes | None], ...]:
    return tuple([(each.key, each.value if each.HasField("value") else None) for each in headers])


def epoch_ms(time: datetime | float) -> int:
    """A datetime without a time zone is local time, as for `datetime.timestamp`."""
    time_ms = round(time.timestamp() * 1_000_000) // 1000 if isinstance(time, datetime) else int(time)
    if time_ms < 0:
        raise ValueError(f"the time {time} is before 1970")
    if not isinstance(time, datetime) and (10**9 <= time_ms < 10**10 or time_ms >= 10**13):
        raise ValueError(
            f"the time {time} looks like seconds, a finer unit or a date; give milliseconds since 1970, or a datetime"
        )
    return time_ms


def _deliver_at_ms(time_ms: float | None) -> int | None:
    if time_ms is not None and 0 < time_ms < _YEAR_1973_MS:
        raise ValueError(f"deliver_at_ms {time_ms} is before 1973; give milliseconds since 1970, not seconds or a delay")
    return None if time_ms is None else math.ceil(time_ms)


def as_bytes(data: Data) -> bytes | None:
    if data is None:
        return None
    if isinstance(data, str):
        return data.encode()
    if isinstance(data, (bytes, bytearray, memoryview)):
        return bytes(data)
    raise TypeError(f"keys, values and headers are bytes, str or None, not {type(data).__name__}; try json.dumps")
