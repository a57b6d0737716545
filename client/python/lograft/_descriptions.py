"""What the administration calls return."""

from collections.abc import Mapping
from dataclasses import dataclass


@dataclass(frozen=True)
class PartitionDescription:
    """The offsets are None if the leader did not answer."""

    partition: int
    leader: int | None
    replicas: tuple[int, ...]
    isr: tuple[int, ...]
    start_offset: int | None
    end_offset: int | None
    """The high watermark."""


@dataclass(frozen=True)
class TopicDescription:
    name: str
    partitions: tuple[PartitionDescription, ...]
    configs: Mapping[str, str]
    """Those that differ from the brokers' defaults."""


@dataclass(frozen=True)
class Member:
    """A member of a group, or a worker of a queue."""

    id: str
    client_id: str
    host: str
    partitions: tuple[tuple[str, int], ...] = ()
    """Empty for workers, and in groups with Kafka's classic protocol."""


@dataclass(frozen=True)
class GroupOffset:
    topic: str
    partition: int
    committed: int
    lag: int | None
    """In records. None if the leader did not answer."""


@dataclass(frozen=True)
class GroupDescription:
    name: str
    state: str
    """Such as "Empty" or "Stable"."""
    members: tuple[Member, ...]
    offsets: tuple[GroupOffset, ...]


@dataclass(frozen=True)
class QueuePartition:
    """How many records of a partition are in each state."""

    topic: str
    partition: int
    ready: int
    leased: int
    waiting: int
    """They pause before a retry."""
    delayed: int
    behind: int
    """They wait for an earlier record of their key."""
    dead: int
    failure: str | None
    """Why the partition could not be asked. Its counts are 0 then."""


@dataclass(frozen=True)
class QueueDescription:
    name: str
    topics: tuple[str, ...]
    settings: Mapping[str, str]
    workers: tuple[Member, ...]
    partitions: tuple[QueuePartition, ...]
