"""Writes to a broker that does not know PublishBatch."""

import lograft

COUNT = 2_500

with lograft.connect() as cluster:
    cluster.admin.create_topic("py-old", partitions=1, if_absent=True)
    refused = cluster.publish("py-old", "x", timestamp_ms=-1)
    futures = [cluster.publish("py-old", str(number)) for number in range(COUNT)]
    assert [each.result().offset for each in futures] == list(range(COUNT))
    assert refused.exception().code == "INVALID_REQUEST"
    try:
        cluster.flush()
    except lograft.LograftError:
        assert cluster.admin.describe_topic("py-old").partitions[0].end_offset == COUNT
        print("passed")
