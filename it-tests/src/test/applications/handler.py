"""The handler of the Python applications. The class Job of the suite describes the records and the printed lines."""

import os
import time
from pathlib import Path

TIME_FACTOR = float(os.environ["TIME_FACTOR"])
POLL_INTERVAL_FACTOR = float(os.environ["POLL_INTERVAL_FACTOR"])
LIVENESS_SECONDS_MIN = float(os.environ["LIVENESS_MS_MIN"]) / 1000


def say(line):
    os.write(1, f"{line}\n".encode())


def is_first(job):
    try:
        Path(f"fault-{job}").touch(exist_ok=False)
        return True
    except FileExistsError:
        return False


def handle(value, write=None):
    """Returns the results, and writes them first if it is given a function for that."""
    job, work_ms, count, fault = value.decode().split()
    say(f"began {job}")
    if fault == "THROW" and is_first(job):
        raise RuntimeError("the database is down")
    if fault == "HANG" and is_first(job):
        while not Path("released").exists():
            time.sleep(0.1)
    time.sleep(int(work_ms) / 1000)
    results = [f"{job}/{number}".encode() for number in range(int(count))]
    for result in results if write else ():
        write(result)
    say(f"done {job}")
    return results
