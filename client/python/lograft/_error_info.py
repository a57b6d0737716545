"""Reads the google.rpc.ErrorInfo of a failed call. Decoding its few fields here saves a dependency."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import islice

_VARINT, _LENGTH_DELIMITED = 0, 2


def read_error_info(status: bytes) -> tuple[str, dict[str, str]] | None:
    """Returns the code's name and the metadata in a google.rpc.Status, or None if no broker wrote it."""
    for detail in _fields(status, 3):  # Status.details
        for info in _fields(detail, 2):  # Any.value
            if _text(info, 2) == "lograft.io":  # ErrorInfo has reason = 1, domain = 2 and metadata = 3.
                return _text(info, 1), {_text(entry, 1): _text(entry, 2) for entry in _fields(info, 3)}
    return None


def _text(encoded: bytes, number: int) -> str:
    return next(_fields(encoded, number), b"").decode(errors="replace")


def _fields(encoded: bytes, number: int) -> Iterator[bytes]:
    """Yields the length-delimited fields with this number. Stops at anything that these messages do not contain."""
    rest = iter(encoded)
    while (tag := _varint(rest)) and tag & 7 in (_VARINT, _LENGTH_DELIMITED):
        value = _varint(rest)
        if tag & 7 == _LENGTH_DELIMITED:
            field = bytes(islice(rest, min(value, len(encoded))))
            if len(field) == value and tag >> 3 == number:
                yield field


def _varint(rest: Iterator[int]) -> int:
    value = 0
    for index, byte in enumerate(rest):
        value |= (byte & 0x7F) << 7 * index
        if byte < 0x80:
            break
    return value
