"""The handler of the Python applications. The class Job of the suite describes the records and the printed lines."""

import itertools
import os
import sys
import time
from pathlib import Path

TIME_FACTOR = float(os.environ["TIME_FACTOR"])
POLL_INTERVAL_FACTOR = float(os.environ["POLL_INTERVAL_FACTOR"])
LIVENESS_SECONDS_MIN = float(os.environ["LIVENESS_MS_MIN"]) / 1000
FROM_NOW_ON = "FROM_NOW_ON" in os.environ
INTERRUPTED = b"interrupted"


def say(line):
    os.write(1, f"{line}\n".encode())


def is_first(job):
    try:
        Path(f"fault-{job}").touch(exist_ok=False)
        return True
    except FileExistsError:
        return False


def work(value, write, interrupt):
    """Returns the job's id and its results."""
    job, work_ms, count, fault = value.decode().split()
    say(f"began {job}")
    fault = fault if fault != "NONE" and is_first(job) else "NONE"
    if fault == "THROW":
        raise RuntimeError("the database is down")
    if fault == "EXIT":
        sys.exit(3)
    if fault == "REFUSED":
        write(b"x" * 900_000)
        return job, []
    if fault == "INTERRUPT":
        interrupt()
    while fault == "HANG" and not Path("released").exists():
        time.sleep(0.1)
    time.sleep(int(work_ms) / 1000)
    return job, [f"{job}/{number}".encode() for number in range(int(count))]


def handle(values, write, interrupt):
    jobs = []
    for value in values:
        job, results = work(value, write, interrupt)
        jobs.append(job)
        for result in results:
            write(result)
    for job in jobs:
        say(f"done {job}")


def results_of(value, write, interrupt):
    job, results = work(value, write, interrupt)
    say(f"done {job}")
    return results


def interrupt_each_line(call):
    """Makes the call again and again, and raises at its first line, then at its second, and so on."""

    def trace(frame, event, _):
        if event == "line" and next(lines) == target:
            raise TimeoutError()
        return trace

    target = -1
    while True:
        lines, target = itertools.count(), target + 1
        try:
            sys.settrace(trace)
            call()
            return
        except TimeoutError:
            pass
        finally:
            sys.settrace(None)
