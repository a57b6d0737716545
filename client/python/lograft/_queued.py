"""A record from the call that publishes it to its outcome."""

from ._errors import LograftError
from ._promise import Promise
from ._records import Published


class Queued(Promise[Published]):
    """The application's future. Once it is handed over, only the publisher's thread changes the record.

    Its outcome is an error, a :class:`Published`, or the broker's result, which most applications never look at.
    """

    at = 0.0
    """When the publisher's thread has taken it."""
    is_reported = False
    """True once it has failed, and its callbacks have run."""
    is_observed = False
    """True once the application has been given its failure."""

    def __init__(
        self, topic: str, partition: int | None, key: bytes | None, encoded: bytes, sender: object, number: int = 0
    ) -> None:
        """:param number: a named producer's sequence. The records of other publishers are counted."""
        self.topic = topic
        self.partition = partition
        self.key = key
        self.encoded = encoded
        self.sender = sender
        self.number = number

    def exception(self, timeout: float | None = None) -> BaseException | None:
        error = super().exception(timeout)
        if error is not None:
            self.is_observed = True
        return error

    def notify(self) -> None:
        super().notify()
        self.is_reported = isinstance(self.outcome, LograftError)

    def forget_content(self) -> None:
        """A future that the application keeps must not keep the record."""
        self.key = self.sender = None
        self.encoded = b""

    def _value(self) -> Published:
        if not isinstance(self.outcome, Published):
            assert self.partition is not None
            self.outcome = Published(self.topic, self.partition, self.outcome.offset if self.outcome.offset >= 0 else None)
        return super()._value()
