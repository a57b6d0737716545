"""An application of the suite, written with the Python package for asyncio: with_asyncio.py ROLE NAME INSTANCE"""

import asyncio
import signal
import sys

import handler

import lograft

role, name, _ = sys.argv[1:]
session_timeout = max(handler.LIVENESS_SECONDS_MIN, lograft.DEFAULT_TIMEOUTS["session_timeout"] / handler.TIME_FACTOR)
options = {
    "group": name,
    "max_poll_interval": lograft.DEFAULT_TIMEOUTS["max_poll_interval"] / handler.POLL_INTERVAL_FACTOR,
    "start": "latest" if handler.FROM_NOW_ON else "earliest",
}


async def cancel_sends(cluster):
    for steps in range(3):
        task = asyncio.create_task(cluster.publish(f"{name}-out", handler.INTERRUPTED))
        for _ in range(steps):
            await asyncio.sleep(0)
        task.cancel()


async def on_a_thread(cluster, function, argument):
    """The handler blocks. What it writes is sent here, in the task that has got the record."""
    written, interrupts = [], []
    results = await asyncio.to_thread(function, argument, written.append, lambda: interrupts.append(True))
    if interrupts:
        await cancel_sends(cluster)
    for each in written:
        await cluster.send(f"{name}-out", each)
    return results


async def read(cluster):
    async def handle(*records):
        await on_a_thread(cluster, handler.handle, [each.value for each in records])

    async def transform(record):
        return [lograft.Message(f"{name}-out", each) for each in await on_a_thread(cluster, handler.results_of, record.value)]

    if role == "QUEUE":
        await cluster.queue(name, name).process(lambda delivery: handle(delivery.record), concurrency=8)
    elif role == "GROUP":
        async for record in cluster.subscribe(name, **options):
            await handle(record)
    elif role == "BATCH":
        await cluster.subscribe(name, **options).process_batches(lambda records: handle(*records))
    else:
        await cluster.subscribe(name, **options).transform(transform)


async def main():
    closings = []
    async with await lograft.aio.connect(session_timeout=session_timeout) as cluster:
        asyncio.get_running_loop().add_signal_handler(
            signal.SIGTERM, lambda: closings.append(asyncio.create_task(cluster.close()))
        )
        await read(cluster)


asyncio.run(main())
