"""Administers topics, groups and queues, by the native services. The connected broker relays to coordinators."""

import collections
import contextlib
import hashlib
import re
import time
from collections.abc import Callable, Collection, Iterable, Mapping
from typing import TypeVar

from google.protobuf.message import Message

from ._connection import LOG, Connection, Link, Response, Retries
from ._descriptions import (
    GroupDescription,
    GroupOffset,
    Member,
    PartitionDescription,
    QueueDescription,
    QueuePartition,
    TopicDescription,
)
from ._errors import LograftError, broker_too_old, of_failure
from ._records import Partition
from .v1 import admin_pb2, group_pb2, metadata_pb2, queue_pb2

Settings = Mapping[str, str | int | bool]
Result = TypeVar("Result")

_CALL_TIMEOUT = 30.0
_RETRY_SECONDS = 30.0
_COMMAND_PARTITIONS_MAX = 10_000
_DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name"
# Those of `lograft queue create`. The brokers' own defaults are those of Kafka's share groups.
_QUEUE_DEFAULTS = {
    "share.auto.offset.reset": "earliest",
    "share.isolation.level": "read_committed",
    "share.delay.enable": "true",
    "share.delivery.count.limit": "10",
    "share.retry.backoff.ms": "1000",
    "share.retry.backoff.max.ms": "300000",
}


def dead_letter_topic(queue: str) -> str:
    """Ends with a hash if a topic cannot have the queue's name, so that no two queues share it. The Java SDK derives the same."""
    if re.fullmatch(r"[a-zA-Z0-9._-]{0,245}", queue) and not re.fullmatch(r".*_[0-9a-f]{16}", queue):
        return f"dlq.{queue}"
    legal = re.sub(r"[^a-zA-Z0-9._-]", "_", queue)
    return f"dlq.{legal[:200]}_{hashlib.sha256(queue.encode()).hexdigest()[:16]}"


class Admin:
    """Administers topics, groups and queues. Each call retries passing failures for 30 seconds."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection

    def create_topic(
        self,
        name: str,
        *,
        partitions: int | None = None,
        replicas: int | None = None,
        configs: Settings | None = None,
        if_absent: bool = False,
    ) -> bool:
        """Creates a topic, with the cluster's defaults for what you leave out. Returns True if it was created.

        :param if_absent: an existing topic stays as it is, and does not raise TOPIC_ALREADY_EXISTS.
        """
        topic = admin_pb2.NewTopic(name=name, partition_count=partitions, replication_factor=replicas, configs=_as_text(configs))
        return self._retried(lambda link: _create_topic(link, topic, if_absent))

    def describe_topic(self, name: str) -> TopicDescription:
        """Raises UNKNOWN_TOPIC if there is none."""
        (topic,) = self._retried(lambda link: _topics(link, [name], with_offsets=True))
        return TopicDescription(name, tuple(map(_partition, topic.partitions)), dict(topic.configs))

    def list_topics(self) -> list[str]:
        """Returns the sorted names of the topics that you may describe, without the internal ones."""
        listed = self._call("MetadataService/ListTopics", metadata_pb2.ListTopicsRequest(), metadata_pb2.ListTopicsResponse)
        return sorted(topic.name for topic in listed.topics if not topic.internal)

    def alter_topic(self, name: str, configs: Mapping[str, str | int | bool | None]) -> None:
        """Changes these configs, and keeps the others. A value of None restores the brokers' default."""
        request = admin_pb2.AlterTopicRequest(
            topic=name,
            set=_as_text({key: value for key, value in configs.items() if value is not None}),
            remove=[key for key, value in configs.items() if value is None],
        )
        self._retried(
            lambda link: _check(link.call("AdminService/AlterTopic", request, admin_pb2.AlterTopicResponse, _CALL_TIMEOUT).result)
        )

    def add_partitions(self, name: str, total: int) -> None:
        """Adds partitions until the topic has `total`. Keys then map to other partitions."""
        request, response = admin_pb2.AddPartitionsRequest(topic=name, partition_count=total), admin_pb2.AddPartitionsResponse
        self._retried(lambda link: _check(link.call("AdminService/AddPartitions", request, response, _CALL_TIMEOUT).result))

    def delete_topic(self, name: str) -> None:
        """Deletes a topic and its records. Raises UNKNOWN_TOPIC if there is none."""
        (topic,) = self._retried(lambda link: _topics(link, [name]))
        # With the id, a retry cannot delete a topic that was created since.
        request = admin_pb2.DeleteTopicsRequest(names=[name], topic_ids={name: topic.topic_id})
        response = admin_pb2.DeleteTopicsResponse
        self._deleted(lambda link: _check(*link.call("AdminService/DeleteTopics", request, response, _CALL_TIMEOUT).results))

    def list_groups(self) -> list[str]:
        """Returns the sorted names of the consumer groups. One whose coordinator is just changing may be missing."""
        return sorted({each.group_id for each in self._retried(_list_groups) if each.kind != "share"})

    def describe_group(self, name: str) -> GroupDescription:
        """Raises UNKNOWN_GROUP if there is none. A group is created by its first member."""
        return self._retried(lambda link: _describe_group(link, name))

    def set_group_offsets(self, name: str, offsets: Mapping[Partition, int]) -> None:
        """Commits the next offset to read for each (topic, partition). The group must have no members."""
        self._retried(lambda link: _set_group_offsets(link, name, offsets))

    def delete_group(self, name: str) -> None:
        """Deletes a group and its offsets. It must have no members. Raises UNKNOWN_GROUP if there is none."""
        request, response = group_pb2.DeleteGroupsRequest(group_ids=[name]), group_pb2.DeleteGroupsResponse
        self._deleted(lambda link: _check(*_Coordinator(link, name).call("GroupService/DeleteGroups", request, response).results))

    def create_queue(self, name: str, *topics: str, settings: Settings | None = None) -> bool:
        """Creates a queue and its dead-letter topic if the queue is absent, as `lograft queue create` does.

        Returns False if it exists, and its settings then stay as they are.

        :param settings: such as {"share.order": "key"}.
        """
        if not topics:
            raise ValueError("a queue needs at least one topic")
        request = queue_pb2.CreateQueueRequest(
            queue=name,
            topics=topics,
            settings=_as_text(settings),
            default_settings=_QUEUE_DEFAULTS | {_DEAD_LETTER_TOPIC: dead_letter_topic(name)},
        )
        is_new = self._retried(lambda link: _create_queue(link, request))
        self._retried(lambda link: _start_queue(link, name, topics, is_new))
        return is_new

    def describe_queue(self, name: str) -> QueueDescription:
        """Raises UNKNOWN_GROUP if there is none."""
        return self._retried(lambda link: _describe_queue(link, name))

    def list_queues(self) -> list[str]:
        """Returns the sorted names of the queues. One whose coordinator is just changing may be missing."""
        return sorted({each.group_id for each in self._retried(_list_groups) if each.kind == "share"})

    def delete_queue(self, name: str) -> None:
        """Deletes a queue that has no workers. Its topics and its dead-letter topic stay."""
        request, response = queue_pb2.DeleteQueueRequest(queue=name), queue_pb2.DeleteQueueResponse
        self._deleted(lambda link: _Coordinator(link, name).call("QueueService/DeleteQueue", request, response))

    def _call(self, method: str, request: Message, response: type[Response]) -> Response:
        return self._retried(lambda link: link.call(method, request, response, _CALL_TIMEOUT))

    def _deleted(self, delete: Callable[[Link], object]) -> None:
        """A retry finds nothing to delete if only the answer to the first attempt was lost."""
        may_be_deleted = False

        def attempt(link: Link) -> None:
            nonlocal may_be_deleted
            try:
                delete(link)
            except LograftError as error:
                if not (may_be_deleted and error.code in ("UNKNOWN_TOPIC", "UNKNOWN_GROUP")):
                    may_be_deleted |= error.code in ("UNAVAILABLE", "REQUEST_TIMED_OUT", "OUTCOME_UNKNOWN")
                    raise

        self._retried(attempt)

    def _retried(self, calls: Callable[[Link], Result]) -> Result:
        retries, deadline = Retries(), time.monotonic() + _RETRY_SECONDS
        while True:
            with contextlib.closing(self._connection.open()) as link:
                try:
                    return calls(link)
                except LograftError as error:
                    if not retries.allows(error) or time.monotonic() >= deadline:
                        raise
                    if error.code in ("UNAVAILABLE", "REQUEST_TIMED_OUT", "CONTROLLER_UNAVAILABLE"):
                        self._connection.avoid(link)
                    time.sleep(retries.pause("an administration call", error))


class _Coordinator:
    """The broker that has a group or a queue."""

    def __init__(self, link: Link, group: str) -> None:
        request = group_pb2.FindCoordinatorRequest(group_id=group)
        found = link.call("GroupService/FindCoordinator", request, group_pb2.FindCoordinatorResponse, _CALL_TIMEOUT)
        self._link = link
        self._broker = found.coordinator.broker_id

    def call(self, method: str, request: Message, response: type[Response]) -> Response:
        return self._link.call(method, request, response, _CALL_TIMEOUT, relay_to=self._broker)


def committed_offset(link: Link, group: str, topic: str, partition: int) -> int:
    """0 if there is none. Raises BUSY while a transaction is about to change it."""
    topic_id = _topics(link, [topic])[0].topic_id
    request = group_pb2.FetchOffsetsRequest(
        group_id=group,
        needed_topic_ids=[topic_id],
        stable_partitions=[group_pb2.TopicPartitions(topic_id=topic_id, partitions=[partition])],
    )
    found = _Coordinator(link, group).call("GroupService/FetchOffsets", request, group_pb2.FetchOffsetsResponse)
    return next((at.offset for at in found.offsets if (at.topic_id, at.partition) == (topic_id, partition)), 0)


def _check(*results: admin_pb2.TopicResult | group_pb2.GroupDescription | group_pb2.CommittedOffset) -> None:
    for result in results:
        if result.HasField("failure"):
            raise of_failure(result.failure)


def _list_groups(link: Link) -> list[group_pb2.GroupSummary]:
    """Each broker lists the groups that it coordinates."""
    described = metadata_pb2.DescribeClusterResponse
    cluster = link.call("MetadataService/DescribeCluster", metadata_pb2.DescribeClusterRequest(), described, _CALL_TIMEOUT)
    ids = [each.endpoint.broker_id for each in cluster.brokers if not (each.fenced or each.controller_only)]
    request, response = group_pb2.ListGroupsRequest(), group_pb2.ListGroupsResponse
    answers = [link.call("GroupService/ListGroups", request, response, _CALL_TIMEOUT, relay_to=each) for each in ids]
    return [group for answer in answers for group in answer.groups]


def _set_group_offsets(link: Link, name: str, offsets: Mapping[Partition, int]) -> None:
    ids = {topic.name: topic.topic_id for topic in _topics(link, {topic for topic, _ in offsets})}
    request = group_pb2.CommitOffsetsRequest(group_id=name, generation_id=-1)
    for (topic, partition), offset in offsets.items():
        request.offsets.add(topic_id=ids[topic], partition=partition, offset=offset)
    _check(*_Coordinator(link, name).call("GroupService/CommitOffsets", request, group_pb2.CommitOffsetsResponse).results)


def _as_text(settings: Settings | None) -> dict[str, str]:
    return {key: str(value).lower() if isinstance(value, bool) else str(value) for key, value in (settings or {}).items()}


def _create_topic(link: Link, topic: admin_pb2.NewTopic, if_absent: bool) -> bool:
    # An application that finds its topic needs no right to create it.
    if if_absent and not _topics(link, [topic.name], may_be_missing=True)[0].HasField("failure"):
        return False
    request = admin_pb2.CreateTopicsRequest(topics=[topic])
    (result,) = link.call("AdminService/CreateTopics", request, admin_pb2.CreateTopicsResponse, _CALL_TIMEOUT).results
    if result.HasField("failure"):
        error = of_failure(result.failure)
        if error.code != "TOPIC_ALREADY_EXISTS":
            raise error
        if not if_absent:
            raise LograftError(error.code, f"topic '{topic.name}' exists; pass if_absent=True to accept that")
        return False
    if result.warning:
        LOG.warning("%s", result.warning)
    return True


def _topics(
    link: Link, names: Collection[str], *, with_offsets: bool = False, may_be_missing: bool = False
) -> list[metadata_pb2.TopicDescription]:
    if not names:
        return []  # The broker would describe all topics.
    request = metadata_pb2.DescribeTopicsRequest(names=names, include_log_state=with_offsets)
    found = link.call("MetadataService/DescribeTopics", request, metadata_pb2.DescribeTopicsResponse, _CALL_TIMEOUT)
    for topic in found.topics:
        if topic.HasField("failure") and not may_be_missing:
            raise of_failure(topic.failure)
    return list(found.topics)


def _partition(found: metadata_pb2.PartitionDescription) -> PartitionDescription:
    has_answered = found.HasField("log_state")
    return PartitionDescription(
        found.partition,
        found.leader if found.leader >= 0 else None,
        tuple(found.replicas),
        tuple(found.isr),
        found.log_state.log_start_offset if has_answered else None,
        found.log_state.high_watermark if has_answered else None,
    )


def _describe_group(link: Link, name: str) -> GroupDescription:
    coordinator = _Coordinator(link, name)
    (group,) = coordinator.call(
        "GroupService/DescribeGroups", group_pb2.DescribeGroupsRequest(group_ids=[name]), group_pb2.DescribeGroupsResponse
    ).groups
    if group.HasField("failure"):
        raise of_failure(group.failure)
    committed = coordinator.call(
        "GroupService/FetchOffsets", group_pb2.FetchOffsetsRequest(group_id=name), group_pb2.FetchOffsetsResponse
    ).offsets
    listed = link.call(
        "MetadataService/ListTopics", metadata_pb2.ListTopicsRequest(), metadata_pb2.ListTopicsResponse, _CALL_TIMEOUT
    )
    # Partitions of deleted topics are left out.
    names = {topic.topic_id: topic.name for topic in listed.topics}
    read = {names[at.topic_id] for at in committed if at.topic_id in names}
    ends = {
        (topic.topic_id, each.partition): each
        for topic in _topics(link, read, with_offsets=True, may_be_missing=True)
        for each in topic.partitions
        if each.HasField("log_state")
    }

    next_offsets = _next_offsets(link, committed, ends)

    def offset(at: group_pb2.CommittedOffset) -> GroupOffset:
        place = at.topic_id, at.partition
        lag = _lag(next_offsets.get(place, at.offset), ends[place]) if place in ends else None
        return GroupOffset(names[at.topic_id], at.partition, at.offset, lag)

    def member(found: group_pb2.MemberDescription) -> Member:
        owned = sorted((names[at.topic_id], at.partition) for at in found.owned if at.topic_id in names)
        return Member(found.member_id, found.client_id, found.client_host, tuple(owned))

    offsets = sorted((offset(at) for at in committed if at.topic_id in names), key=lambda at: (at.topic, at.partition))
    return GroupDescription(name, group.state, tuple(map(member, group.members)), tuple(offsets))


def _next_offsets(
    link: Link,
    committed: Iterable[group_pb2.CommittedOffset],
    ends: Mapping[tuple[bytes, int], metadata_pb2.PartitionDescription],
) -> dict[tuple[bytes, int], int]:
    """The first record at or after each offset. Deleted records and the markers of transactions before it are no lag."""
    requests: dict[int, metadata_pb2.ListOffsetsRequest] = collections.defaultdict(metadata_pb2.ListOffsetsRequest)
    for at in committed:
        if (end := ends.get((at.topic_id, at.partition))) and at.offset < _readable_end(end):
            queries = requests[end.leader].queries
            queries.add(topic_id=at.topic_id, partition=at.partition, current_leader_epoch=-1, age_of_offset=at.offset)
    offsets: dict[tuple[bytes, int], int] = {}
    for leader, request in requests.items():
        found = link.call(
            "MetadataService/ListOffsets", request, metadata_pb2.ListOffsetsResponse, _CALL_TIMEOUT, relay_to=leader
        )
        offsets |= {
            (at.topic_id, at.partition): at.offset for at in found.answers if not at.HasField("failure") and at.offset >= 0
        }
    return offsets


def _create_queue(link: Link, request: queue_pb2.CreateQueueRequest) -> bool:
    coordinator = _Coordinator(link, request.queue)
    request.validate_only = True
    checked = coordinator.call("QueueService/CreateQueue", request, queue_pb2.CreateQueueResponse)
    if checked.existed:
        return False
    _topics(link, request.topics)
    if not checked.prepares_dead_letter_topic:
        raise broker_too_old(link.address)
    request.validate_only = False
    return not coordinator.call("QueueService/CreateQueue", request, queue_pb2.CreateQueueResponse).existed


def _find_queue(link: Link, name: str) -> queue_pb2.DescribeQueueResponse:
    request = queue_pb2.DescribeQueueRequest(queue=name)
    return _Coordinator(link, name).call("QueueService/DescribeQueue", request, queue_pb2.DescribeQueueResponse)


def _start_queue(link: Link, name: str, topics: Collection[str], is_new: bool) -> None:
    """Fixes the first offsets. A queue without topics is one whose creation broke off."""
    found = _find_queue(link, name)
    if is_new or not found.topics:
        request = queue_pb2.CommandQueueRequest(queue=name, kind="KIND_START", metadata_index=found.metadata_index)
        for _, _, report in _command(link, request, _topics(link, topics)):
            if report.HasField("failure"):
                raise of_failure(report.failure)


def _describe_queue(link: Link, name: str) -> QueueDescription:
    found = _find_queue(link, name)
    request = queue_pb2.CommandQueueRequest(queue=name, kind="KIND_DESCRIBE", metadata_index=found.metadata_index)
    partitions = []
    for topic, partition, at in _command(link, request, _topics(link, found.topics, may_be_missing=True)):
        failure = str(of_failure(at.failure)) if at.HasField("failure") else None
        partitions.append(
            QueuePartition(topic, partition, at.ready, at.leased, at.waiting, at.delayed, at.behind, at.dead, failure)
        )
    workers = tuple(Member(each.id, each.client_id, each.host) for each in found.members)
    return QueueDescription(name, tuple(found.topics), dict(found.settings), workers, tuple(partitions))


def _command(
    link: Link, request: queue_pb2.CommandQueueRequest, topics: list[metadata_pb2.TopicDescription]
) -> list[tuple[str, int, queue_pb2.QueuePartitionReport]]:
    places = [(topic, each.partition) for topic in topics for each in topic.partitions]
    reports: list[queue_pb2.QueuePartitionReport] = []
    for start in range(0, len(places), _COMMAND_PARTITIONS_MAX):
        del request.partitions[:]
        for topic, partition in places[start : start + _COMMAND_PARTITIONS_MAX]:
            request.partitions.add(topic_id=topic.topic_id, partition=partition)
        reports += link.call("QueueService/CommandQueue", request, queue_pb2.CommandQueueResponse, _CALL_TIMEOUT).reports
    return [(topic.name, partition, report) for (topic, partition), report in zip(places, reports, strict=True)]


def _lag(offset: int, partition: metadata_pb2.PartitionDescription) -> int:
    """Leaves out the offsets that a restore or a failover has skipped."""
    end = _readable_end(partition)
    bounds: list[int] = [min(max(bound, offset), end) for bound in partition.offset_gaps]
    return max(0, end - offset) - sum(bounds[1::2]) + sum(bounds[::2])


def _readable_end(partition: metadata_pb2.PartitionDescription) -> int:
    """The records of an open transaction cannot be read yet, and neither can those behind it."""
    state = partition.log_state
    return state.last_stable_offset if state.HasField("last_stable_offset") else state.high_watermark
