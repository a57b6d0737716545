"""The states of a subscription, by the way in which the application reads it."""

import enum


class State(enum.Enum):
    """A subscription is polled any number of times, and runs at most one loop.

    ==========================  ====================================  =============
    state                       event                                 next state
    ==========================  ====================================  =============
    POLLING                     `for` over it or its `batches`        ITERATING
    POLLING                     `process`, `process_batches`          HANDLING
    POLLING                     `transform`                           TRANSFORMING
    ITERATING, TRANSFORMING     the loop ends                         LOOP_ENDED
    HANDLING                    the loop ends                         HANDLER_ENDED
    POLLING                     a poll reports the end                END_POLLED
    LOOP_ENDED, HANDLER_ENDED   a poll reports the end                EXHAUSTED
    END_POLLED                  a loop begins, and finds no record    EXHAUSTED
    END_POLLED                  that poll is cancelled                POLLING
    EXHAUSTED                   that poll is cancelled                LOOP_ENDED
    ==========================  ====================================  =============

    Any other beginning of a loop is refused. Any other event leaves the state as it is, so a step that was interrupted may
    be repeated. A stop is no state, because any thread may ask for it at any time.
    """

    POLLING = enum.auto()
    """No loop has begun. This is the first state."""
    ITERATING = enum.auto()
    HANDLING = enum.auto()
    TRANSFORMING = enum.auto()
    LOOP_ENDED = enum.auto()
    HANDLER_ENDED = enum.auto()
    """A record that is still held is one whose handler has not returned."""
    END_POLLED = enum.auto()
    """A further poll is refused."""
    EXHAUSTED = enum.auto()
    """A further poll is refused, and so is a loop."""

    @property
    def is_looping(self) -> bool:
        return self in _LOOPS

    @property
    def has_handler(self) -> bool:
        """True if only the return of a handler confirms a record, so that a commit must not."""
        return self is State.HANDLING or self is State.HANDLER_ENDED

    @property
    def is_end_polled(self) -> bool:
        return self is State.END_POLLED or self is State.EXHAUSTED

    def after_loop_begins(self, loop: "State") -> "State":
        if self is State.POLLING:
            return loop
        if self is State.END_POLLED:
            return State.EXHAUSTED
        raise ValueError("a subscription is read only once; subscribe again")

    def after_loop_ends(self) -> "State":
        if self is State.HANDLING:
            return State.HANDLER_ENDED
        return State.LOOP_ENDED if self.is_looping else self

    def after_end_is_polled(self) -> "State":
        if self is State.POLLING:
            return State.END_POLLED
        return self if self.is_looping or self.is_end_polled else State.EXHAUSTED

    def after_poll_is_cancelled(self) -> "State":
        if self is State.END_POLLED:
            return State.POLLING
        return State.LOOP_ENDED if self is State.EXHAUSTED else self


_LOOPS = (State.ITERATING, State.HANDLING, State.TRANSFORMING)
