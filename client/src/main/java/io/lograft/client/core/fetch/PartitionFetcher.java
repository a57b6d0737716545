package io.lograft.client.core.fetch;

import io.lograft.client.core.ClientInvariants;
import io.lograft.model.Backoff;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.List;

/**
 * The consumer's fetch state machine for one partition, which chooses the offset and the broker. After any failure it
 * resumes after the last batch received, and tags its request to the broker with a new assignment number. Data that
 * arrives with an older number is dropped, so there are no duplicates or gaps. The states are:
 *
 * <pre>
 * IDLE       not positioned yet, paused, or the application must handle an error
 * LOOKING_UP resolving a seek target to an offset
 * WAITING    positioned, but without a leader or in backoff
 * READING    assigned to the leader, or to a follower in the client's rack
 * </pre>
 *
 * <p>After any failure at a follower it falls back to the leader. So only a leader can cause an offset reset.
 *
 * <p>Owned by: client loop.
 */
public final class PartitionFetcher {
    /** How often an error that {@link #needsOperator} is reported to the application, while the fetch is retried. */
    public static final long REPORT_AGAIN_MS = 5_000;

    private static final int NO_LEADER = -1;
    private static final int FAILURES_TO_SUSPECT = 4;

    private enum State {
        IDLE,
        LOOKING_UP,
        WAITING,
        READING
    }

    private final LogStartOrEnd outOfRange;
    private final RackFollowerSelector follower = new RackFollowerSelector();
    private final ConsumerFetchFailureTracker readFailures = new ConsumerFetchFailureTracker();
    private State state = State.IDLE;
    private int leader = NO_LEADER;
    private int leaderEpoch = -1;

    /** The broker that pushes the records. Invariant: there is one exactly while READING. */
    private int assignedTo = NO_LEADER;

    private long offset;
    private int lastReadEpoch = -1;
    private long number;
    private int failures;
    private long nextReportMs = Long.MIN_VALUE;
    private long blockedUntilMs = Long.MIN_VALUE;

    /**
     * Creates a fetcher that waits for its first position.
     *
     * @param outOfRange the reset target for an offset that is out of range; null to report the error
     * @param firstNumber above all numbers that readers of the same partition had before, as their data may still come
     */
    public PartitionFetcher(LogStartOrEnd outOfRange, long firstNumber) {
        this.outOfRange = outOfRange;
        this.number = firstNumber;
    }

    /** Returns true for an error that the application must see, and after which reading resumes once an operator has acted. */
    public static boolean needsOperator(ErrorCode code) {
        return code.isDenial() || code == ErrorCode.RECORDS_DAMAGED;
    }

    /** Number of the newest assignment; data with another one are to be dropped. */
    public long number() {
        return number;
    }

    /** Returns why the partition cannot be read although this reader keeps retrying, or null. */
    public Failure readFailure(long nowMs) {
        return readFailures.current(nowMs);
    }

    /** Handles an event, and adds the resulting actions to {@code effects}. */
    public void on(PartitionFetcherEvent event, long nowMs, List<PartitionFetcherEffect> effects) {
        switch (event) {
            case PartitionFetcherEvent.LeaderIs leaderIs -> onLeader(leaderIs, effects);
            case PartitionFetcherEvent.Seek seek -> {
                readFailures.clear();
                startAt(seek.offset(), seek.lastReadEpoch(), effects);
            }
            case PartitionFetcherEvent.SeekTo seekTo -> lookUp(seekTo.place(), effects);
            case PartitionFetcherEvent.Found found -> onFound(found, effects);
            case PartitionFetcherEvent.NotFound notFound
            when notFound.number() == number -> onNotFound(notFound.failure());
            case PartitionFetcherEvent.Fetched fetched -> onFetched(fetched);
            case PartitionFetcherEvent.Refused refused -> onRefused(refused, nowMs, effects);
            case PartitionFetcherEvent.StreamBroken broken -> onStreamBroken(broken, nowMs, effects);
            case PartitionFetcherEvent.Pause _ -> {
                stop(State.IDLE, effects);
                readFailures.paused(nowMs);
                wakeWhenFailureExpires(nowMs, effects);
            }
            case PartitionFetcherEvent.Resume resume -> startAt(resume.offset(), lastReadEpoch, effects);
            case PartitionFetcherEvent.NotFound _, PartitionFetcherEvent.Wake _ -> {}
        }
        checkInvariant(effects);
        assignIfPossible(nowMs, effects);
    }

    private void checkInvariant(List<PartitionFetcherEffect> effects) {
        if ((state == State.READING) != (assignedTo != NO_LEADER)) {
            Failure violation = ClientInvariants.violation("a fetcher is " + state + " with broker " + assignedTo);
            stop(State.IDLE, effects);
            effects.add(new PartitionFetcherEffect.Report(violation));
        }
    }

    public boolean readsAt(int broker) {
        return state == State.READING && assignedTo == broker;
    }

    private void onLeader(PartitionFetcherEvent.LeaderIs now, List<PartitionFetcherEffect> effects) {
        if (now.epoch() < leaderEpoch) {
            return;
        }
        follower.setFollower(now.follower());
        if (now.broker() == leader && now.epoch() == leaderEpoch) {
            return;
        }
        follower.forgetFailures();
        leader = now.broker();
        leaderEpoch = now.epoch();
        if (leader != NO_LEADER) {
            // A new leader may learn of its role a moment after the client, which must not cost a long pause.
            failures = 0;
            readFailures.clear();
            blockedUntilMs = Long.MIN_VALUE;
            if (state == State.READING) {
                stop(State.WAITING, effects);
            }
        }
    }

    private void startAt(long newOffset, int newLastReadEpoch, List<PartitionFetcherEffect> effects) {
        stop(State.WAITING, effects);
        offset = newOffset;
        lastReadEpoch = newLastReadEpoch;
        blockedUntilMs = Long.MIN_VALUE;
    }

    private void lookUp(SeekTarget place, List<PartitionFetcherEffect> effects) {
        stop(State.LOOKING_UP, effects);
        readFailures.clear();
        effects.add(new PartitionFetcherEffect.LookUp(place, number));
    }

    private void onFound(PartitionFetcherEvent.Found found, List<PartitionFetcherEffect> effects) {
        if (state == State.LOOKING_UP && found.number() == number) {
            effects.add(new PartitionFetcherEffect.Positioned(found.offset()));
            readFailures.clear();
            startAt(found.offset(), -1, effects);
        }
    }

    /** The search has been retried already, so its failure counts at once. One that is not retriable is thrown instead. */
    private void onNotFound(Failure failure) {
        if (failure.code().isRetriable()) {
            readFailures.reportUntilCleared(failure);
        } else {
            readFailures.clear();
        }
    }

    private void onFetched(PartitionFetcherEvent.Fetched fetched) {
        if (state == State.READING && fetched.number() == number) {
            offset = Math.max(offset, fetched.nextOffset());
            lastReadEpoch = fetched.lastEpoch();
            failures = 0;
            readFailures.clear();
            if (follower.is(assignedTo)) {
                follower.forgetFailures();
            }
        }
    }

    private void onRefused(PartitionFetcherEvent.Refused refused, long nowMs, List<PartitionFetcherEffect> effects) {
        if (state != State.READING || refused.number() != number) {
            return;
        }
        if (follower.is(assignedTo)) {
            leaveFollower(nowMs, effects);
            return;
        }
        assignedTo = NO_LEADER; // The leader has forgotten the partition already.
        ErrorCode code = refused.failure().code();
        if (code == ErrorCode.RECORDS_DAMAGED) {
            readFailures.reportUntilCleared(refused.failure());
        } else if (code.isRetriable()) {
            readFailures.fetchFailed(refused.failure(), nowMs);
        } else {
            readFailures.clear();
        }
        if (code == ErrorCode.OFFSET_OUT_OF_RANGE && outOfRange != null) {
            lookUp(SeekTarget.at(outOfRange), effects);
        } else if (code.isRetriable() || needsOperator(code)) {
            if (needsOperator(code) && nowMs >= nextReportMs) {
                nextReportMs = nowMs + REPORT_AGAIN_MS;
                effects.add(new PartitionFetcherEffect.Report(refused.failure()));
            }
            state = State.WAITING;
            backOff(nowMs, effects);
        } else {
            stop(State.IDLE, effects);
            effects.add(new PartitionFetcherEffect.Report(refused.failure()));
        }
    }

    private void onStreamBroken(
            PartitionFetcherEvent.StreamBroken broken, long nowMs, List<PartitionFetcherEffect> effects) {
        if (!readsAt(broken.broker())) {
            return;
        }
        if (follower.is(assignedTo)) {
            leaveFollower(nowMs, effects);
        } else {
            assignedTo = NO_LEADER;
            state = State.WAITING;
            readFailures.fetchFailed(broken.failure(), nowMs);
            backOff(nowMs, effects);
        }
    }

    private void leaveFollower(long nowMs, List<PartitionFetcherEffect> effects) {
        assignedTo = NO_LEADER;
        state = State.WAITING;
        effects.add(new PartitionFetcherEffect.WakeAt(follower.failed(nowMs)));
    }

    private void backOff(long nowMs, List<PartitionFetcherEffect> effects) {
        failures++;
        blockedUntilMs = nowMs + Backoff.REQUESTS.delayMs(failures);
        effects.add(new PartitionFetcherEffect.WakeAt(blockedUntilMs));
        wakeWhenFailureExpires(nowMs, effects);
        if (failures % FAILURES_TO_SUSPECT == 0) {
            effects.add(new PartitionFetcherEffect.SuspectBroker(leader));
        }
    }

    /** If the next attempt works and no records come, only the time shows that the failure is over. */
    private void wakeWhenFailureExpires(long nowMs, List<PartitionFetcherEffect> effects) {
        if (readFailure(nowMs) != null) {
            effects.add(new PartitionFetcherEffect.WakeAt(nowMs + ConsumerFetchFailureTracker.RECOVERED_MS));
        }
    }

    /** Ends the present assignment; batches still in flight are dropped by their number. */
    private void stop(State next, List<PartitionFetcherEffect> effects) {
        if (assignedTo != NO_LEADER) {
            effects.add(new PartitionFetcherEffect.Unassign(assignedTo));
            assignedTo = NO_LEADER;
        }
        number++;
        state = next;
    }

    private void assignIfPossible(long nowMs, List<PartitionFetcherEffect> effects) {
        if (leader == NO_LEADER) {
            return;
        }
        int source = follower.orElse(leader, nowMs);
        if (state == State.READING && assignedTo != source) {
            stop(State.WAITING, effects);
        }
        if (state == State.WAITING && nowMs >= blockedUntilMs) {
            number++;
            assignedTo = source;
            state = State.READING;
            effects.add(new PartitionFetcherEffect.Assign(source, offset, leaderEpoch, lastReadEpoch, number));
        }
    }
}
