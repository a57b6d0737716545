"""Publishes with sequences that the application chooses."""

import math
import operator
from concurrent.futures import Future

from ._connection import Connection
from ._publisher import Publisher
from ._records import Data, Headers, Message, Published, as_bytes, encode
from ._tracing import is_traced, publish_traced


class NamedProducer:
    """Writes no sequence twice, even after the application has restarted. Only one process at a time may use a name.

    If a record fails without being at fault itself, as after `publish_timeout`, the later records fail too. Then make a
    new producer, and resend from the lowest sequence that failed.
    """

    def __init__(self, connection: Connection, publisher: Publisher) -> None:
        self._connection = connection
        self._publisher = publisher

    def __enter__(self) -> "NamedProducer":
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def publish(
        self,
        topic: str,
        value: Data,
        *,
        sequence: int,
        key: Data = None,
        headers: Headers = (),
        partition: int | None = None,
        timestamp_ms: float | None = None,
        deliver_at_ms: float | None = None,
    ) -> "Future[Published]":
        """Queues a record, as :meth:`Cluster.publish` does. The result says whether it was a duplicate.

        :param sequence: at least 1, and above that of this producer's previous record. Gaps are allowed.
        :param partition: set it if the topic may get more partitions between a record and its resend by a new producer.
        """
        self._connection.check_process()
        if is_traced(self._connection):
            message = Message(topic, value, key, headers, partition, timestamp_ms, deliver_at_ms)
            return publish_traced(self._publisher, message, operator.index(sequence))
        key = as_bytes(key)
        encoded = encode(value, key, headers, timestamp_ms, deliver_at_ms)
        return self._publisher.publish(topic, partition, key, encoded, operator.index(sequence))

    def flush(self, timeout: float | None = None) -> None:
        """Waits for this producer's records, and raises the first failure since the last flush."""
        self._connection.check_process()
        self._publisher.flush(timeout)

    def close(self, timeout: float | None = None) -> None:
        """Flushes, and fails the records that are left after `timeout` seconds. Closing the cluster does that too."""
        if not self._connection.is_inherited:
            self._publisher.close(math.inf if timeout is None else timeout)
