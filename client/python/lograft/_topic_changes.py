"""Finds out what has happened to the topics of a subscription without a group, while it had no stream."""

from collections.abc import Iterable

from ._records import Partition
from .v1 import metadata_pb2


class TopicChanges:
    """Remembers each topic as it was when the subscription began."""

    def __init__(self) -> None:
        self._first: dict[str, metadata_pb2.TopicDescription] = {}

    def first_ids(self) -> dict[str, bytes]:
        """The ids for the broker to check, so that the stream fails if a topic was recreated."""
        return {name: topic.topic_id for name, topic in self._first.items()}

    def added_partitions(self, topics: Iterable[metadata_pb2.TopicDescription]) -> list[Partition]:
        """Returns the partitions that the topics lacked at the first call."""
        added: list[Partition] = []
        for topic in topics:
            # The stream reports a topic that is missing or forbidden.
            if not topic.HasField("failure"):
                first = self._first.setdefault(topic.name, topic)
                added += [(topic.name, index) for index in range(len(first.partitions), len(topic.partitions))]
        return added
