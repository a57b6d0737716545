"""Uses the installed Python package while PackagesTest kills a broker. Files in the working directory are the signals."""

import faulthandler
import os
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import lograft

faulthandler.dump_traceback_later(280, exit=True)
pool = ThreadPoolExecutor(10)
tasks = []


def wait(condition):
    while not condition():
        for task in tasks:
            if task.done():
                task.result()
        time.sleep(0.05)


def fails(code, action):
    try:
        action()
    except lograft.LograftError as error:
        assert error.code == code, error
    else:
        raise AssertionError(f"no {code}")


def collect(subscription):
    numbers = []
    tasks.append(pool.submit(lambda: [numbers.append(int(record.text)) for record in subscription]))
    return numbers


def first(subscription):
    return next(iter(subscription))


trust = lograft.Security.from_directory(os.environ["LOGRAFT_SECURITY"]).ca
fails("UNAUTHENTICATED", lambda: lograft.connect(security=lograft.Security(trust, "alice", "wrong")))

with lograft.connect(discover=False) as cluster:
    fails("TOPIC_AUTHORIZATION_FAILED", lambda: first(cluster.subscribe("secret")))
    cluster.publish("python-missing", "x")
    cluster.publish("python-odd", bytes(2 << 20))
    cluster.publish("python-odd", None, key=b"", headers=[("a", None), ("a", "é")], timestamp_ms=5)
    fails("UNKNOWN_TOPIC", cluster.flush)
    assert first(cluster.subscribe("python-odd")) == lograft.Record(
        "python-odd", 0, 0, b"", None, (("a", None), ("a", "é".encode())), 5
    )
    written = cluster.transact("python-once", [lograft.Message("python-odd", text) for text in "ab"])
    assert [at.offset for at in written] == [1, 2]

    # The record at which the loop ends comes again, unless it is committed.
    assert first(cluster.subscribe("python-odd", group="python-steps")).offset == 0
    steps = cluster.subscribe("python-odd", group="python-steps")
    for record in steps:
        assert record.offset == 0
        steps.commit()
        break
    for record in cluster.subscribe("python-odd", group="python-steps", buffer_bytes=1):
        assert record.offset == 1
        Path("stalled").touch()
        wait(Path("explained").exists)
        break

    members = [cluster.subscribe("python-in", group="python-read", buffer_bytes=4096) for _ in range(2)]
    alone, stage = cluster.subscribe("python-in"), cluster.subscribe("python-in", group="python-stage")
    outputs = cluster.subscribe("python-out")
    by_first, by_second, by_alone, results = collect(members[0]), [], collect(alone), collect(outputs)
    tasks.append(pool.submit(stage.transform, "python-stage", lambda record: [lograft.Message("python-out", record.value)]))

    worked, worker = [], cluster.queue("python-work")

    def work(delivery):
        number = int(delivery.record.text)
        if number == 1 and delivery.attempt == 1:
            raise lograft.Retry("not yet", after=0.1)
        if number == 2:
            raise lograft.Reject("never")
        worked.append(number)

    tasks.append(pool.submit(worker.process, work, concurrency=4))

    booked, entries = [], cluster.subscribe("python-ledger")
    ledger = collect(entries)

    def book():
        while len(booked) < 2 or not Path("killed").exists() or left > 150:
            pair = [len(booked), len(booked) + 1]
            cluster.transact("python-book", [lograft.Message("python-ledger", str(n)) for n in pair], group="python-book")
            booked.extend(pair)
            time.sleep(0.02)

    count, left, has_second = 0, 200, False
    tasks.append(booking := pool.submit(book))
    while left > 0:
        cluster.publish("python-in", str(count), key=str(count % 7), headers={"traceparent": "x" * 500})
        count += 1
        left -= Path("killed").exists()
        if by_first and not has_second:
            by_second, has_second = collect(members[1]), True
        if by_second and results and 1 in worked:
            Path("ready").touch()
        time.sleep(0.02)
    cluster.flush()

    everything = list(range(count))
    wait(lambda: set(by_first + by_second) == set(by_alone) == set(results) == set(everything))
    wait(lambda: set(worked) == set(everything) - {2})
    wait(lambda: booking.done() and set(ledger) == set(booked))
    assert ledger == booked, "a transaction was written twice"
    for subscription in (*members, entries, alone, stage, outputs, worker):
        subscription.stop()
    for task in tasks:
        task.result()
    assert sorted(by_alone) == everything, "a record was written or read twice"
    assert sorted(results) == everything, "a result was written twice"
    for key in range(7):
        assert [number for number in by_alone if number % 7 == key] == everything[key::7], "the order changed"
        begun = [number for number in dict.fromkeys(worked) if number % 7 == key]
        assert begun == sorted(begun), "a worker changed the order"
print("passed")
