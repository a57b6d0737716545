package io.lograft.broker.replica.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.BrokerId;
import io.lograft.testing.Growth;
import io.lograft.testing.ReachableObjects;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Leaders copy to followers in virtual time. Each copy asks again when it was told to, and gets batches of 64 KB. */
final class CatchUpSendThrottleTest {
    private static final long RATE = 10_000_000;
    private static final int BATCH_BYTES = 64_000;

    private final Map<Integer, CatchUpSendThrottle> senders = new HashMap<>();
    private final Map<Integer, CatchUpReceiveThrottle> receivers = new HashMap<>();
    private final List<Copy> copies = new ArrayList<>();
    private boolean grantsArrive = true;
    private long nowMs;

    private final class Copy {
        private final int from;
        private final int to;
        private final ReplicaCatchUpRateLimiter allowance;
        private long ownRate;
        private long writeRate;
        private long logBytes = 1_000_000_000_000L;
        private CatchUpRateGrant grant = CatchUpRateGrant.NONE;
        private long sentBytes;
        private long dueMs;

        Copy(int from, int to) {
            this.from = from;
            this.to = to;
            senders.computeIfAbsent(from, id -> new CatchUpSendThrottle()).limit(RATE, 1);
            receivers.computeIfAbsent(to, id -> new CatchUpReceiveThrottle()).limit(RATE, 1);
            allowance = new ReplicaCatchUpRateLimiter(senders.get(from));
        }

        void step() {
            logBytes += writeRate / 1_000;
            while (dueMs <= nowMs) {
                ReplicaCatchUpRateLimiter.Permit permit = allowance.acquire(
                        new CatchUpSendThrottle.Limits(new BrokerId(to), ownRate, grant), 1 << 20, logBytes, nowMs);
                dueMs = nowMs + permit.waitMs();
                if (permit.bytes() > 0) {
                    int bytes = Math.max(1, permit.bytes() / BATCH_BYTES) * BATCH_BYTES;
                    allowance.sent(bytes);
                    sentBytes += bytes;
                    grant = grantsArrive
                            ? receivers.get(to).received(new BrokerId(from), nowMs)
                            : CatchUpRateGrant.NONE;
                }
            }
        }
    }

    private Copy copy(int from, int to) {
        copies.add(new Copy(from, to));
        return copies.getLast();
    }

    /** Runs for a minute, and returns the rate of all copies as a multiple of {@link #RATE}. */
    private double run() {
        return run(() -> {});
    }

    private double run(Runnable eachSecond) {
        copies.forEach(copy -> copy.sentBytes = 0);
        for (long endMs = nowMs + 60_000; nowMs < endMs; nowMs++) {
            if (nowMs % 1_000 == 0) {
                eachSecond.run();
            }
            copies.forEach(Copy::step);
        }
        return copies.stream().mapToLong(copy -> copy.sentBytes).sum() / 60.0 / RATE;
    }

    /** Calls {@code run} while these brokers observe a commit latency of {@code commitMs}, and returns its result. */
    private double runWithCommitsOf(double commitMs, CatchUpRateAdjuster... brokers) {
        return run(() -> Stream.of(brokers).forEach(rates -> {
            rates.observe(commitMs);
            rates.limit(RATE);
        }));
    }

    /** Of a broker whose commits usually take 10 ms. */
    private CatchUpRateAdjuster rates(int broker) {
        CatchUpRateAdjuster rates = new CatchUpRateAdjuster(
                senders.getOrDefault(broker, new CatchUpSendThrottle()),
                receivers.getOrDefault(broker, new CatchUpReceiveThrottle()));
        rates.observe(10);
        return rates;
    }

    @Test
    void aSenderSharesItsRateEvenlyAmongManyCopies() {
        IntStream.range(0, 50).forEach(number -> copy(1, 2 + number % 5));
        assertThat(run()).isBetween(0.95, 1.02);
        assertThat(copies).allMatch(copy -> copy.sentBytes > 0.8 * 60 * RATE / 50);
    }

    @Test
    void tenLeadersRefillOneBrokerAtItsRateOnlyBecauseItTellsThemTheirParts() {
        IntStream.rangeClosed(1, 10).forEach(leader -> copy(leader, 11));
        assertThat(run()).isBetween(0.95, 1.1);
        grantsArrive = false;
        assertThat(run())
                .as("without an answer, each still copies at its own rate")
                .isBetween(9.5, 10.1);
    }

    @Test
    void aCopyGainsOnAPartitionThatIsWrittenFasterThanTheRate() {
        Copy copy = copy(1, 2);
        copy.writeRate = 3 * RATE;
        assertThat(run()).isBetween(3.9, 4.05);
        copy.ownRate = RATE;
        assertThat(run()).as("an operator's throttle includes the writes").isBetween(0.95, 1.05);
    }

    @Test
    void anOperatorsThrottleReplacesTheBrokersRateAndCanBeChangedAtOnce() {
        Copy copy = copy(1, 2);
        copy.ownRate = 1;
        run();
        assertThat(copy.sentBytes).isEqualTo(BATCH_BYTES);
        copy.ownRate = 3 * RATE;
        assertThat(run()).isBetween(2.9, 3.05);
    }

    @Test
    void aReceiverWithSlowCommitsSlowsAllItsSendersAndRecovers() {
        IntStream.rangeClosed(1, 3).forEach(leader -> copy(leader, 4));
        CatchUpRateAdjuster receiver = rates(4);

        assertThat(runWithCommitsOf(10, receiver)).isBetween(0.95, 1.05);
        assertThat(runWithCommitsOf(40, receiver)).isBetween(0.12, 0.15);
        assertThat(runWithCommitsOf(10, receiver)).isBetween(0.9, 1.0);
    }

    @Test
    void aCopyKeepsAnEighthOfItsRateWhenBothEndsAreSlow() {
        copy(1, 2);

        assertThat(runWithCommitsOf(40, rates(1), rates(2))).isBetween(0.12, 0.16);
    }

    @Test
    void aBrokerWithSlowCommitsCopiesMoreSlowlyAndRecovers() {
        CatchUpSlowdownPolicy slowdown = new CatchUpSlowdownPolicy();
        copy(1, 2);
        assertThat(slowdown.next(10, false)).isOne();
        assertThat(slowdown.next(40, false)).as("copies are not the cause").isOne();
        assertThat(slowdown.next(12, true)).isOne();
        assertThat(Stream.generate(() -> slowdown.next(40, true)).limit(4)).containsExactly(0.5, 0.25, 0.125, 0.125);
        senders.get(1).limit(RATE, 0.125);
        assertThat(run()).isBetween(0.12, 0.13);
        assertThat(Stream.generate(() -> slowdown.next(Double.NaN, true)).limit(10))
                .last()
                .isEqualTo(1.0);
    }

    @Test
    void brokersThatHaveCaughtUpLeaveNothing() {
        CatchUpSendThrottle sender = new CatchUpSendThrottle();
        CatchUpReceiveThrottle receiver = new CatchUpReceiveThrottle();
        sender.limit(RATE, 1);
        receiver.limit(RATE, 1);

        Growth.assertNone(
                10,
                step -> {
                    nowMs += 60_000;
                    CatchUpRateGrant granted = receiver.received(new BrokerId(step), nowMs);
                    for (long reassignmentRate : List.of(0L, RATE + step)) {
                        sender.reserve(
                                new CatchUpSendThrottle.Limits(new BrokerId(step), reassignmentRate, granted),
                                BATCH_BYTES,
                                nowMs);
                    }
                },
                () -> Map.of("sender", ReachableObjects.count(sender), "receiver", ReachableObjects.count(receiver)));
    }
}
