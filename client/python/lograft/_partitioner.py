"""Chooses a record's partition once, so that a resent record goes to the same one even if the topic has grown."""

import hashlib
import random
import struct
from collections.abc import Container, Iterable, Iterator, Sequence

from ._batch import BATCH_BYTES, BATCH_RECORDS
from ._records import Partition

_SEED = 0x9747B28C
_MULTIPLIER = 0x5BD1E995
_MASK = 0xFFFF_FFFF
_SEQUENCES_TOGETHER = 1_000
# Fewer keys are hashed faster one by one.
_HASHED_TOGETHER_MIN = 6
_words = struct.Struct("<I").iter_unpack


def murmur2(key: bytes) -> int:
    """The hash of the Java SDK and of Kafka's Java client, without its sign bit."""
    whole = len(key) & ~3
    return _mix(len(key), _words(key[:whole]), int.from_bytes(key[whole:], "little"), 1)


def murmur2_each(keys: Sequence[bytes]) -> Iterator[int]:
    """Hashes the keys of each length together. One by one, that would be the largest part of publishing."""
    if len(keys) < _HASHED_TOGETHER_MIN:
        return map(murmur2, keys)
    lengths = list(map(len, keys))
    groups: dict[int, list[bytes]] = {length: [] for length in set(lengths)}
    for length, key in zip(lengths, keys, strict=True):
        groups[length].append(key)
    hashes = {length: iter(_murmur2_together(group)) for length, group in groups.items()}
    return (next(hashes[length]) for length in lengths)


def _murmur2_together(keys: Sequence[bytes]) -> Iterable[int]:
    """For keys of one length. Each has a lane of 64 bits in a long integer, so one operation serves them all."""
    count, length = len(keys), len(keys[0])
    if count < _HASHED_TOGETHER_MIN:
        return map(murmur2, keys)
    whole_words, padding = length // 4, bytes(4 - length % 4)
    words, lanes = memoryview(padding.join(keys) + padding).cast("I"), memoryview(bytearray(8 * count)).cast("I")

    def word_of_each(index: int) -> int:
        lanes[::2] = words[index :: whole_words + 1]
        return int.from_bytes(lanes, "little")

    ones = int.from_bytes((1).to_bytes(8, "little") * count, "little")
    hashes = _mix(length, ((word_of_each(index),) for index in range(whole_words)), word_of_each(whole_words), ones)
    return struct.unpack(f"<{count}Q", hashes.to_bytes(8 * count, "little"))


def _mix(length: int, words: Iterable[tuple[int, ...]], rest: int, ones: int) -> int:
    """:param ones: has a 1 in each lane. No product exceeds a lane, and the mask removes what a shift brings in."""
    mask, mixed = ones * _MASK, ones * (_SEED ^ length)
    for (word,) in words:
        word = word * _MULTIPLIER & mask
        mixed = (mixed * _MULTIPLIER ^ (word ^ word >> 24 & mask) * _MULTIPLIER) & mask
    if length % 4:
        mixed = (mixed ^ rest) * _MULTIPLIER & mask
    mixed = (mixed ^ mixed >> 13 & mask) * _MULTIPLIER & mask
    return (mixed ^ mixed >> 15) & ones * 0x7FFF_FFFF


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

    def choose_for_keys(self, keys: Sequence[bytes]) -> Iterator[int]:
        count = len(self._has_leader)
        return (each % count for each in murmur2_each(keys))

    def choose_without_key(self, size: int, stalled: Container[Partition]) -> int:
        """Records without a key stay with a partition for a batch's worth, and avoid those that do not work."""
        count = len(self._has_leader)
        if self._records_left == 0 or self._bytes_left < size or (self._topic, self._sticky) in stalled:
            following = ((self._sticky + step) % count for step in range(1, count + 1))
            working = (each for each in following if self._has_leader[each] and (self._topic, each) not in stalled)
            self._sticky = next(working, self._sticky)
            self._records_left, self._bytes_left = BATCH_RECORDS, BATCH_BYTES
        self._records_left -= 1
        self._bytes_left -= size
        return self._sticky
