"""Chooses a record's partition once, so that a resent record goes to the same one even if the topic has grown."""

import hashlib
import random
import struct
from collections.abc import Container, Sequence

from ._batch import BATCH_BYTES, BATCH_RECORDS
from ._records import Partition

_SEED = 0x9747B28C
_MULTIPLIER = 0x5BD1E995
_MASK = 0xFFFF_FFFF
_SEQUENCES_TOGETHER = 1_000
_words = struct.Struct("<I").iter_unpack


def murmur2(key: bytes) -> int:
    """The hash of the Java SDK and of Kafka's Java client, without its sign bit."""
    whole = len(key) & ~3
    mixed: int = _SEED ^ len(key)
    for (word,) in _words(key[:whole]):
        word = word * _MULTIPLIER & _MASK
        mixed = (mixed * _MULTIPLIER ^ (word ^ word >> 24) * _MULTIPLIER) & _MASK
    if whole < len(key):
        mixed = (mixed ^ int.from_bytes(key[whole:], "little")) * _MULTIPLIER & _MASK
    mixed = (mixed ^ mixed >> 13) * _MULTIPLIER & _MASK
    return (mixed ^ mixed >> 15) & 0x7FFF_FFFF


def named_producer_id(name: str) -> int:
    """As in the Java SDK: the first 62 bits of the name's SHA-256, with bit 62 set."""
    return 1 << 62 | int.from_bytes(hashlib.sha256(name.encode()).digest()[:8], "big") >> 2


def spread_sequence(producer_id: int, sequence: int) -> int:
    """Takes the place of a key's hash. All clients agree on it, so that any of them can resend another's records."""
    total = producer_id + sequence // _SEQUENCES_TOGETHER
    return total - (1 << 64) if total >> 63 else total  # Java's long overflows.


class Partitioner:
    """For one topic, as a broker described it at one time."""

    def __init__(self, topic: str, has_leader: Sequence[bool], described_at: float) -> None:
        self.described_at = described_at
        self._topic = topic
        self._has_leader = has_leader
        self._sticky = random.randrange(len(has_leader))
        self._records_left = self._bytes_left = 0

    def has(self, partition: int) -> bool:
        return 0 <= partition < len(self._has_leader)

    def choose(self, key: bytes | None, size: int, stalled: Container[Partition]) -> int:
        """Records without a key stay with a partition for a batch's worth, and avoid those that do not work."""
        count = len(self._has_leader)
        if key is not None:
            return murmur2(key) % count
        if self._records_left == 0 or self._bytes_left < size or (self._topic, self._sticky) in stalled:
            following = ((self._sticky + step) % count for step in range(1, count + 1))
            working = (each for each in following if self._has_leader[each] and (self._topic, each) not in stalled)
            self._sticky = next(working, self._sticky)
            self._records_left, self._bytes_left = BATCH_RECORDS, BATCH_BYTES
        self._records_left -= 1
        self._bytes_left -= size
        return self._sticky
