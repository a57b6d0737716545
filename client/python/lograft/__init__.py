"""A client for Lograft, a replicated commit log. Start with :func:`connect`.

    with lograft.connect("localhost:7400") as cluster:
        cluster.publish("orders", "two coffees", key="42")
        for record in cluster.subscribe("orders", group="billing"):
            print(record.offset, record.text)

:mod:`lograft.aio` has the same for asyncio.
"""

import pkgutil

# Code that protoc generates from Lograft's .proto files is in a package "lograft" too, which this one must not hide.
# The package "v1" needs this path when it is first imported.
__path__ = pkgutil.extend_path(__path__, __name__)

from . import aio
from ._admin import Admin
from ._cluster import Cluster, connect
from ._descriptions import (
    GroupDescription,
    GroupOffset,
    Member,
    PartitionDescription,
    QueueDescription,
    QueuePartition,
    TopicDescription,
)
from ._errors import LograftError
from ._handling import Delivery, Reject, Retry
from ._named_producer import NamedProducer
from ._records import Message, Published, Record
from ._security import Security
from ._subscription import Subscription
from ._timeouts import DEFAULT_TIMEOUTS
from ._worker import Worker

__all__ = [
    "DEFAULT_TIMEOUTS",
    "Admin",
    "Cluster",
    "Delivery",
    "GroupDescription",
    "GroupOffset",
    "LograftError",
    "Member",
    "Message",
    "NamedProducer",
    "PartitionDescription",
    "Published",
    "QueueDescription",
    "QueuePartition",
    "Record",
    "Reject",
    "Retry",
    "Security",
    "Subscription",
    "TopicDescription",
    "Worker",
    "aio",
    "connect",
]
