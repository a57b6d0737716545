"""An application on asyncio that sets up its own topic and queue, against a cluster without security."""

import asyncio
import faulthandler
from datetime import datetime, timedelta

import lograft

faulthandler.dump_traceback_later(280, exit=True)
COUNT = 25_000  # More than the buffer takes.


async def fails(code, call):
    try:
        await call
    except lograft.LograftError as error:
        assert error.code == code, error
        return error.message
    raise AssertionError(f"no {code}")


async def until(find):
    while not (found := await find()):
        await asyncio.sleep(0.1)
    return found


async def writes_in_order(cluster):
    admin = cluster.admin
    await fails("UNKNOWN_TOPIC", admin.describe_topic("py-app"))
    assert await admin.create_topic("py-app", partitions=2, configs={"retention.ms": 86_400_000})
    assert not await admin.create_topic("py-app", if_absent=True)
    assert "if_absent=True" in await fails("TOPIC_ALREADY_EXISTS", admin.create_topic("py-app"))
    assert "stream" not in await fails("UNKNOWN_TOPIC", cluster.publish("py-missing", "x"))
    await fails("UNKNOWN_TOPIC", cluster.flush())

    for number in range(COUNT):
        last = await cluster.send("py-app", str(number), partition=0)
        if number == 5:
            await cluster.send("py-app", "x", partition=0, timestamp_ms=-1)
    await fails("INVALID_REQUEST", cluster.flush())
    assert await last == lograft.Published("py-app", 0, COUNT - 1)
    topic = await admin.describe_topic("py-app")
    assert [each.end_offset for each in topic.partitions] == [COUNT, 0] and topic.configs["retention.ms"] == "86400000"


async def reads_in_a_group(cluster):
    await fails("UNKNOWN_GROUP", cluster.admin.describe_group("py-app-read"))
    numbers, records = [], cluster.subscribe("py-app", group="py-app-read")
    async for batch in records.batches():
        numbers += [int(record.text) for record in batch]
        if len(numbers) == COUNT:
            (member,) = (await cluster.admin.describe_group("py-app-read")).members
            assert (member.client_id, member.partitions) == ("fraud", (("py-app", 0), ("py-app", 1))), member
            records.stop()
    assert numbers == list(range(COUNT))
    await cluster.publish("py-app", "late", partition=0)
    group = await cluster.admin.describe_group("py-app-read")
    assert group.offsets == (lograft.GroupOffset("py-app", 0, COUNT, 1),), group

    async def hang(seen):
        async for record in cluster.subscribe("py-app", group="py-app-read"):
            seen.set_result(record.text)
            await asyncio.Event().wait()

    # The record of a cancelled task comes again.
    for _ in range(2):
        seen = asyncio.get_running_loop().create_future()
        task = asyncio.create_task(hang(seen))
        assert await seen == "late"
        task.cancel()


async def works_on_a_queue(cluster):
    admin, loop = cluster.admin, asyncio.get_running_loop()
    await admin.create_topic("py-jobs", partitions=1)
    await admin.create_topic("py-done", partitions=1)
    assert await admin.create_queue("py-queue", "py-jobs", settings={"share.order": "key"})
    assert not await admin.create_queue("py-queue", "py-jobs")
    await admin.describe_topic("dlq.py-queue")
    for job in "good", "bad":
        await cluster.publish("py-jobs", job)

    async def work(delivery):
        assert asyncio.get_running_loop() is loop
        if delivery.record.text == "bad":
            raise lograft.Reject("bad")
        for _ in range(2):
            await cluster.transact("py-app", [lograft.Message("py-done", text) for text in "ab"], group="py-app-calls")

    async def finished():
        queue = await admin.describe_queue("py-queue")
        (jobs,) = queue.partitions
        return queue if queue.workers and (jobs.ready, jobs.leased, jobs.dead) == (0, 0, 1) else None

    working = asyncio.create_task(cluster.queue("py-queue").process(work))
    queue = await until(finished)
    working.cancel()
    await asyncio.wait([working])
    assert working.cancelled() and [each.client_id for each in queue.workers] == ["fraud"], queue
    assert [at.committed for at in (await admin.describe_group("py-app-calls")).offsets] == [2]

    # The brokers' defaults for a worker's queue are the package's.
    worker = cluster.queue("py-plain", "py-jobs")
    await worker.process(lambda delivery: worker.stop())
    plain = (await admin.describe_queue("py-plain")).settings
    assert {key for key in plain if plain[key] != queue.settings[key]} == {"share.order", "errors.deadletterqueue.topic.name"}


async def transforms(cluster):
    async def double(record):
        return [lograft.Message("py-doubled", record.value * 2)]

    await cluster.admin.create_topic("py-doubled", partitions=1)
    stage = cluster.subscribe("py-done", group="py-app-stage")
    staging = asyncio.create_task(stage.transform("py-app-stage", double))
    results, doubled = [], cluster.subscribe("py-doubled")
    async for record in doubled:
        results.append(record.text)
        if len(results) == 4:
            doubled.stop()
    stage.stop()
    await staging
    assert results == ["aa", "bb", "aa", "bb"]

    # Only the marker of a transaction follows the last result.
    await cluster.admin.set_group_offsets("py-app-results", {("py-doubled", 0): record.offset + 1})
    assert [at.lag for at in (await cluster.admin.describe_group("py-app-results")).offsets] == [0]


async def offsets(subscription):
    return [record.offset async for record in subscription]


async def moves_around(cluster):
    await cluster.admin.create_topic("py-seek", partitions=1)
    first = datetime.now().replace(microsecond=0) - timedelta(minutes=1)
    for second in range(10):
        await cluster.send("py-seek", "x", timestamp_ms=(first.timestamp() + second) * 1000)
    await cluster.flush()
    assert await offsets(cluster.subscribe(["py-seek"], start=first + timedelta(seconds=7), until_end=True)) == [7, 8, 9]
    assert await offsets(cluster.subscribe("py-seek", start="latest", idle_timeout=0.5)) == []

    async def next_offset():
        return (await records.poll(60, max_records=1))[0].offset

    async with cluster.subscribe("py-seek") as records:
        await records.seek("py-seek", 0, 4)
        assert records.assignment() == [("py-seek", 0)] and await next_offset() == 4
        await records.pause()
        assert await records.poll(0.5) == []
        await records.resume()
        assert await next_offset() == 5
        await records.seek_to_beginning()
        assert await next_offset() == 0
        await records.seek_to_time(first + timedelta(seconds=8))
        assert await next_offset() == 8
        await records.seek_to_end()
        await cluster.publish("py-seek", "x")
        assert await next_offset() == 10

    rewound = cluster.subscribe("py-seek", group="py-seek", until_end=True, on_assign=lambda at: rewound.seek(*at[0], 9))
    assert await offsets(rewound) == [9, 10]
    await cluster.admin.set_group_offsets("py-seek", {("py-seek", 0): 8})
    assert await offsets(cluster.subscribe("py-seek", group="py-seek", until_end=True)) == [8, 9, 10]

    # These results are more than one transaction takes.
    await cluster.admin.create_topic("py-lines", partitions=1)
    stage = cluster.subscribe("py-seek", group="py-lines", until_end=True)
    await stage.transform("py-lines", lambda record: [lograft.Message("py-lines", "x")] * 3_000)
    assert sum([len(batch) async for batch in cluster.subscribe("py-lines", until_end=True).batches()]) == 33_000


async def rebalances(cluster):
    async def on_revoke(partitions):
        await first.commit()
        revoked.extend(partitions)

    revoked = []
    first = cluster.subscribe("py-app", group="py-shared", start="latest", on_revoke=on_revoke)
    second = cluster.subscribe("py-app", group="py-shared", start="latest")
    while len(first.assignment()) < 2:
        await first.poll(0.1)
    while not second.assignment():
        await asyncio.gather(first.poll(0.1), second.poll(0.1))
    assert revoked == second.assignment() and len(first.assignment()) == 1, revoked
    await asyncio.gather(first.close(), second.close())


async def relays(cluster):
    await cluster.admin.create_topic("py-outbox", partitions=1)
    for sequences, duplicates in ((1, 2, 5), [False] * 3), ((5, 6), [True, False]):
        async with cluster.named_producer("py-relay") as relay:
            sent = [await relay.send("py-outbox", "x", sequence=each) for each in sequences]
        assert [(await each).duplicate for each in sent] == duplicates
    assert await cluster.last_sequences("py-relay", "py-outbox") == [6]
    assert await offsets(cluster.subscribe("py-outbox", until_end=True)) == [0, 1, 2, 3]


async def administers(cluster):
    admin = cluster.admin
    await admin.add_partitions("py-seek", 3)
    await admin.alter_topic("py-app", {"retention.ms": None, "retention.bytes": 1 << 30})
    configs = (await admin.describe_topic("py-app")).configs
    assert "retention.ms" not in configs and configs["retention.bytes"] == str(1 << 30), configs
    assert len((await admin.describe_topic("py-seek")).partitions) == 3
    assert "py-plain" not in await admin.list_groups() and "py-seek" not in await admin.list_queues()
    for name, listed, delete in (
        ("py-seek", admin.list_groups, admin.delete_group),
        ("py-plain", admin.list_queues, admin.delete_queue),
        ("py-seek", admin.list_topics, admin.delete_topic),
    ):
        assert name in await listed()
        await delete(name)
        assert name not in await listed()
    await fails("UNKNOWN_TOPIC", admin.delete_topic("py-seek"))
    await fails("UNKNOWN_GROUP", admin.delete_group("py-seek"))


async def main():
    async with await lograft.aio.connect(client_id="fraud") as cluster:
        for step in (
            writes_in_order,
            reads_in_a_group,
            works_on_a_queue,
            transforms,
            moves_around,
            rebalances,
            relays,
            administers,
        ):
            await step(cluster)
    print("passed")


asyncio.run(main())
