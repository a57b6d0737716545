package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.CompactionConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.ProduceBatchRequestFixture;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.model.FlushMode;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.testing.TestSeeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An idle replica is hardly ever visited, and yet does all its work when one that is ticked each second does. */
final class RestingReplicaTest {
    private static final int CHECKPOINT_SECONDS = 5;

    /** A broker with one replica, whose time passes in whole seconds. */
    private static final class Broker {
        private final HostFixture host = new HostFixture();
        private final ReplicaRuntime replica;
        private int seconds;
        private int producerCount;

        private Broker(DesiredReplicaState spec) throws IOException {
            host.start();
            host.configure(spec);
            replica = host.running(spec);
        }

        private void produce(int valueBytes, boolean isIdempotent) {
            BatchBuilder builder = new BatchBuilder(1 << 20);
            builder.append(host.metadataLoop.clock().wallMs(), new byte[1], new byte[valueBytes]);
            ByteBuffer batch = ByteBuffer.wrap(builder.build(
                    isIdempotent
                            ? BatchOptions.idempotent(Compression.NONE, ++producerCount, (short) 0, 0)
                            : BatchOptions.plain(Compression.NONE)));
            assertThat(replica.produce(ProduceBatchRequestFixture.request(
                            batch,
                            BatchHeader.read(batch, 0),
                            RequiredAcks.ALL,
                            0,
                            20_000,
                            -1,
                            (outcome, appendTimeMs) -> {},
                            () -> {})))
                    .isTrue();
            host.pass(0);
        }

        /** Gives the replica a task, after which it is ticked. */
        private void wake() {
            var unused = replica.storage().state();
            host.pass(0);
        }

        private void passSecond() {
            host.pass(1_000);
            if (++seconds % CHECKPOINT_SECONDS == 0) {
                assertThat(host.checkpoint()).isCompleted();
            }
        }

        private long nowMs() {
            return host.metadataLoop.clock().nowMs();
        }

        /** Returns the count of the seconds in which the replica was ticked. */
        private int ticksWithin(int secondCount) {
            int ticks = 0;
            for (int i = 0; i < secondCount; i++) {
                ticks += replica.isRestingAt(nowMs() + 1_000) ? 0 : 1;
                passSecond();
            }
            return ticks;
        }

        private List<Object> state() throws IOException {
            PartitionLog log = replica.log();
            List<Object> state = new ArrayList<>(List.of(
                    log.segments(),
                    log.logStartOffset(),
                    log.recordedLogStart(),
                    log.flushedOffset(),
                    log.recoveryPoint(),
                    log.appendTimes(),
                    log.producers(),
                    log.readFromMemory(log.logEndOffset() - 1, 1).isPresent(),
                    replica.storage().deletionHolds(),
                    replica.storage().retentionDelay()));
            state.add(host.first.files.list(replica.name()).stream().sorted().toList());
            return state;
        }
    }

    private static DesiredReplicaState spec(LogConfig log) {
        return DiskTroubleTest.withLog(DiskTroubleTest.spec(0, FlushMode.COMMIT), log);
    }

    @Test
    void anIdleReplicaIsTickedOnceAMinute() throws IOException {
        Broker broker = new Broker(spec(LogConfig.DEFAULTS));
        broker.produce(100, true);
        assertThat(broker.ticksWithin(30)).isBetween(10, 20);

        assertThat(broker.ticksWithin(240)).isEqualTo(4);
        assertThat(broker.replica.storage().mayNeedCompactionAt(broker.nowMs())).isFalse();

        broker.host.isClockSound = false;
        broker.passSecond();
        assertThat(broker.ticksWithin(10)).isEqualTo(10);
    }

    @Test
    void aRestingReplicaIsPlannedForCompactionOnceItHasAClosedSegment() throws IOException {
        Broker broker = new Broker(spec(LogConfig.DEFAULTS
                .withSegmentAge(Duration.ofSeconds(45))
                .withCleanup(CleanupConfig.withoutHolds(
                        false, true, new RetentionConfig(-1, -1), CompactionConfig.DEFAULTS))));
        broker.produce(100, false);
        broker.ticksWithin(30);
        assertThat(broker.replica.storage().mayNeedCompactionAt(broker.nowMs())).isFalse();

        broker.ticksWithin(45);

        assertThat(broker.replica.isRestingAt(broker.nowMs())).isTrue();
        assertThat(broker.replica.storage().mayNeedCompactionAt(broker.nowMs())).isTrue();
    }

    @Test
    @Tag("seeded")
    void aRestingReplicaIsNeverBehindOneThatIsTickedEachSecond() throws IOException {
        for (long seed : TestSeeds.of(2).stream().toArray()) {
            compare(seed);
        }
    }

    private static void compare(long seed) throws IOException {
        Random random = new Random(seed);
        DesiredReplicaState first = spec(randomLog(random));
        Broker resting = new Broker(first);
        Broker ticked = new Broker(first);
        List<Broker> both = List.of(resting, ticked);
        int ticks = 0;
        for (int second = 0; second < 1_000; second++) {
            if (second == 0 || random.nextInt(100) == 0) {
                int valueBytes = random.nextInt(1_500);
                boolean isIdempotent = random.nextBoolean();
                both.forEach(broker -> broker.produce(valueBytes, isIdempotent));
            } else if (random.nextInt(500) == 0) {
                DesiredReplicaState changed = spec(randomLog(random));
                both.forEach(broker -> broker.host.configure(changed));
            }
            ticked.wake();
            ticked.passSecond();
            ticks += resting.ticksWithin(1);
            assertThat(resting.state())
                    .as("seed %d, after %d seconds", seed, second)
                    .isEqualTo(ticked.state());
        }
        assertThat(ticks).isLessThan(700);
    }

    private static LogConfig randomLog(Random random) {
        RetentionConfig retention =
                new RetentionConfig(random.nextLong(20_000, 300_000), random.nextBoolean() ? -1 : 2_000);
        return LogConfig.DEFAULTS
                .withSegmentBytes(2_000)
                .withSegmentAge(Duration.ofMillis(random.nextLong(20_000, 200_000)))
                .withProducerExpiry(Duration.ofMillis(random.nextLong(20_000, 200_000)))
                .withCleanup(CleanupConfig.withoutHolds(true, false, retention, CompactionConfig.DEFAULTS));
    }
}
