"""What the package must know of its process: forks, green threads and the exit."""

import atexit
import functools
import inspect
import os
import sys
import threading
from collections.abc import Callable

from ._errors import LograftError

at_exit: set[Callable[[], None]] = set()
"""Each may be called twice."""
open_links: dict[object, int] = {}
"""With the id of the process that opened each."""


def prepare() -> None:
    """Makes gRPC work in this process, or raises an error where it would hang."""
    if set(open_links.copy().values()) - {os.getpid()}:
        raise RuntimeError(
            "this process was forked while its parent was using a cluster, and gRPC would hang here; close the parent's"
            ' cluster before the fork, or start processes with multiprocessing.get_context("spawn")'
        )
    eventlet, gevent = sys.modules.get("eventlet.patcher"), sys.modules.get("gevent.monkey")
    if eventlet and eventlet.is_monkey_patched("thread"):
        raise LograftError("INVALID_CONFIG", "gRPC does not work with the threads of eventlet; use gevent or real threads")
    if gevent and gevent.is_module_patched("threading"):
        _use_gevent()


def is_in_signal_handler() -> bool:
    """True if a signal has interrupted this thread, but not if the application has called its handler by itself."""
    frame = inspect.currentframe()
    while frame is not None and frame.f_back is not None:
        # Python passes a handler the frame that it has interrupted.
        names, rest, _, values = inspect.getargvalues(frame)
        others = values.get(rest or "")
        if any(each is frame.f_back for each in (*map(values.get, names), *(others if type(others) is tuple else ()))):
            return True
        frame = frame.f_back
    return False


@functools.cache
def _use_gevent() -> None:
    from grpc.experimental.gevent import init_gevent

    init_gevent()


def _exit() -> None:
    for action in at_exit.copy():
        action()


# The hook of threading also runs in a child of multiprocessing, and while gRPC may still start threads.
# That of atexit comes after the application's last threads.
getattr(threading, "_register_atexit", atexit.register)(_exit)
atexit.register(_exit)
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=at_exit.clear)
