package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.CompactionConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.MirrorHoldConfig;
import io.lograft.broker.log.config.RestoreHoldConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.ProduceBatchRequestFixture;
import io.lograft.broker.replica.runtime.RemoteLogConfigAndRange;
import io.lograft.broker.replica.runtime.ReplicaFileMaintenance.RetentionDelay;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.model.DeletionHold;
import io.lograft.model.FlushMode;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The delay behind the finding RETENTION_BEHIND counts only while retention is wanted and cannot be applied. */
final class RetentionDelayTest {
    /** Longer than the interval of the checks. */
    private static final long WAIT_MS = 400_000;

    private static final long ON_TIME_MS = 5_000;
    private static final CleanupConfig EXPIRING =
            CleanupConfig.withoutHolds(true, false, new RetentionConfig(1_000, -1), CompactionConfig.DEFAULTS);
    private static final CleanupConfig HELD = EXPIRING.with(new MirrorHoldConfig(0, 10 * WAIT_MS));

    private final HostFixture broker = new HostFixture();
    private ReplicaRuntime partition;

    private static DesiredReplicaState spec(CleanupConfig cleanup) {
        return DiskTroubleTest.withLog(
                DiskTroubleTest.spec(0, FlushMode.COMMIT),
                LogConfig.DEFAULTS
                        .withSegmentBytes(2_000)
                        .withSegmentAge(Duration.ofMinutes(1))
                        .withCleanup(cleanup));
    }

    private void writeTwoSegments(DesiredReplicaState spec) throws IOException {
        broker.start();
        broker.configure(spec);
        partition = broker.running(spec);
        for (int i = 0; i < 2; i++) {
            ByteBuffer batch = DiskTroubleTest.batch(1_000);
            assertThat(partition.produce(ProduceBatchRequestFixture.request(
                            batch,
                            BatchHeader.read(batch, 0),
                            RequiredAcks.ALL,
                            0,
                            20_000,
                            -1,
                            (outcome, appendTimeMs) -> {},
                            () -> {})))
                    .isTrue();
            broker.pass(0);
        }
    }

    private RetentionDelay delayAfterWaiting() {
        broker.pass(WAIT_MS);
        return partition.storage().retentionDelay();
    }

    private void assertKeptWithoutDelayUntilReleased() {
        assertThat(delayAfterWaiting().durationMs()).isLessThan(ON_TIME_MS);
        assertThat(partition.log().logStartOffset()).isZero();

        broker.isClockSound = true;
        broker.configure(spec(EXPIRING));
        assertThat(delayAfterWaiting().durationMs()).isLessThan(ON_TIME_MS);
        assertThat(partition.log().logStartOffset()).isPositive();
    }

    @Test
    void aLeaderNamesItsHoldsWhileTheyLast() throws IOException {
        writeTwoSegments(spec(HELD.heldBy(DeletionHold.Reason.PAUSE)));
        broker.pass(ON_TIME_MS);
        assertThat(partition.storage().deletionHolds())
                .extracting(DeletionHold::reason)
                .containsExactly(DeletionHold.Reason.PAUSE, DeletionHold.Reason.MIRROR);

        broker.configure(spec(EXPIRING));
        broker.pass(ON_TIME_MS);
        assertThat(partition.storage().deletionHolds()).isEmpty();
    }

    @Test
    void theDelayLastsForAsLongAsTheClockIsNotTrusted() throws IOException {
        writeTwoSegments(spec(EXPIRING));
        broker.isClockSound = false;

        RetentionDelay delay = delayAfterWaiting();
        assertThat(delay.durationMs()).isGreaterThanOrEqualTo(WAIT_MS);
        assertThat(delay.cause()).contains("clock");

        broker.isClockSound = true;
        assertThat(delayAfterWaiting().durationMs()).isLessThan(ON_TIME_MS);
    }

    @Test
    void pausedDeletionsAreNoDelayWhateverTheClockSays() throws IOException {
        writeTwoSegments(spec(EXPIRING.heldBy(DeletionHold.Reason.PAUSE)));
        broker.isClockSound = false;

        assertKeptWithoutDelayUntilReleased();
    }

    @Test
    void aPauseEndsTheDelayOfASearchThatHangs() throws IOException {
        writeTwoSegments(spec(HELD));
        broker.held.add("replica-read");
        assertThat(delayAfterWaiting().cause()).contains("has not ended");

        broker.configure(spec(EXPIRING.heldBy(DeletionHold.Reason.PAUSE)));
        assertThat(delayAfterWaiting().durationMs()).isLessThan(ON_TIME_MS);
    }

    @Test
    void aMirrorsHoldIsNoDelay() throws IOException {
        writeTwoSegments(spec(HELD));

        assertKeptWithoutDelayUntilReleased();
    }

    @Test
    void aRestoresHoldIsNoDelay() throws IOException {
        DesiredReplicaState plain = spec(EXPIRING);
        RemoteLogConfigAndRange none = RemoteLogConfigAndRange.NONE;
        RestoreHoldConfig keepsUnread = new RestoreHoldConfig(0, Long.MAX_VALUE);
        writeTwoSegments(new DesiredReplicaState(
                plain.id(),
                plain.name(),
                plain.log(),
                plain.produce(),
                plain.configuration(),
                plain.joining(),
                false,
                new RemoteLogConfigAndRange(none.config(), none.span(), 0, false, keepsUnread),
                plain.gaps()));

        assertKeptWithoutDelayUntilReleased();
    }
}
