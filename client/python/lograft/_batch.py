"""Records of one partition that go out together."""

from collections.abc import Sequence
from dataclasses import dataclass

from ._errors import LograftError
from ._queued import Queued
from ._records import Partition, frame_head
from .v1 import log_service_pb2 as log

Outcome = log.PublishResponse | LograftError

BATCH_RECORDS = 1_000
BATCH_BYTES = 512 << 10


@dataclass
class BatchRequest:
    """Stands for a PublishBatchRequest. Its records stay encoded, because protobuf would only parse and encode them again."""

    correlation_id: int
    first_sequence: int
    encoded_records: bytes
    partial_responses: bool = False
    producer_name: str = ""

    @property
    def records(self) -> Sequence[log.PublishOneRequest]:
        return log.PublishBatchRequest.FromString(self.encoded_records).records

    def SerializeToString(self) -> bytes:
        """Protobuf reads messages that follow each other as one, with all of their fields."""
        head = log.PublishBatchRequest(
            correlation_id=self.correlation_id,
            producer_name=self.producer_name,
            first_sequence=self.first_sequence,
            partial_responses=self.partial_responses,
        )
        return head.SerializeToString() + self.encoded_records


class Batch:
    """The outbox adds records until the batch is first sent, and settles them in order."""

    def __init__(self, partition: Partition, number: int, opened_at: float) -> None:
        self.partition = partition
        self.number = number
        """That of its first record, among all of the publisher."""
        self.opened_at = opened_at
        self.sequence = 0
        """That of the first record without an outcome, or 0 before the batch is sent. The others follow without a gap."""
        self.records: list[Queued] = []
        """Those without an outcome."""
        self.size = 0
        self.may_be_written = False

    @property
    def unsettled(self) -> int:
        return len(self.records)

    def encoded(self) -> bytes:
        """The records without an outcome, as the fields of a request."""
        topic, index = self.partition
        heads = {size: frame_head(topic, index, size) for size in {len(each.encoded) for each in self.records}}
        return b"".join([heads[len(each.encoded)] + each.encoded for each in self.records])

    def follows(self, other: "Batch") -> bool:
        """True if the sequences let this batch come next in a request."""
        return self.sequence == (other.sequence + other.unsettled if other.sequence else 0)

    def settle(self, outcomes: Sequence[Outcome]) -> list[Queued]:
        """Gives the next records their outcomes, and returns them."""
        settled = self.records[: len(outcomes)]
        del self.records[: len(outcomes)]
        self.sequence += len(outcomes)
        for record, outcome in zip(settled, outcomes, strict=True):
            record.outcome = outcome
            record.forget_content()
        return settled
