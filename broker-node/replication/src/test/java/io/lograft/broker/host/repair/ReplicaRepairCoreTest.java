package io.lograft.broker.host.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.KnownDamage;
import io.lograft.broker.log.damage.ProducerStateGap;
import io.lograft.broker.log.damage.RepairBatchPolicy;
import io.lograft.model.BrokerId;
import io.lograft.testing.Growth;
import io.lograft.testing.ReachableObjects;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The order of a repair's steps, and when it stops waiting for a range or gives the replica up. */
final class ReplicaRepairCoreTest {
    private static final BrokerId PEER = new BrokerId(2);
    private static final RepairSource FIRST = new RepairSource.Replica(PEER);
    private static final RepairSource SECOND = new RepairSource.Replica(new BrokerId(3));
    private static final DamagedRange RANGE = new DamagedRange(10, 20);
    private static final long SEGMENT_END = 100;

    private final ReplicaRepairCore core = new ReplicaRepairCore();
    private KnownDamage damage = new KnownDamage(List.of(RANGE), List.of(), List.of());
    private RepairSources sources = new RepairSources(List.of(FIRST), List.of(), List.of(PEER));
    private long nowMs;

    @Test
    void aRangeIsPiecedTogetherFromAllSources() {
        sources = new RepairSources(List.of(FIRST, SECOND), List.of(), List.of());
        round(new RepairBatchPolicy.Missing(16));
        answer(10, SECOND, new RepairBatchPolicy.Usable(List.of(), 13));
        answer(13, SECOND, new RepairBatchPolicy.Missing(30));
        answer(16, FIRST, new RepairBatchPolicy.Usable(List.of(), 20));
        assertThat(next()).contains(new RepairStep.ReplaceSegment());
    }

    @Test
    void aRangeThatNoReplicaHasHoldsUpNothingAndCostsNoReplica() {
        damage = damage.withGaps(List.of(new ProducerStateGap(RANGE, 10, true)));
        round(new RepairBatchPolicy.Missing(20));
        assertThat(next()).contains(new RepairStep.MarkUnavailable(List.of(RANGE)));
        assertThat(next()).contains(new RepairStep.ResumeWrites());
        damage = damage.withUnavailable(List.of(RANGE)).withWritesResumed();
        assertThat(next()).isEmpty();
        nowMs += ReplicaRepairCore.GRACE_MS;
        round(new RepairBatchPolicy.Missing(20));
        assertThat(next()).isEmpty();
    }

    @Test
    void aReplicaThatIsDownIsAwaitedOnlyForTheGracePeriodAndAskedWhenItReturns() {
        sources = new RepairSources(List.of(FIRST), List.of(SECOND), List.of());
        round(new RepairBatchPolicy.Missing(20));
        assertThat(next()).isEmpty();
        nowMs += ReplicaRepairCore.GRACE_MS;
        round(new RepairBatchPolicy.Missing(20));
        assertThat(next()).contains(new RepairStep.MarkUnavailable(List.of(RANGE)));
        assertThat(next()).isEmpty();
        sources = new RepairSources(List.of(FIRST, SECOND), List.of(), List.of());
        round(new RepairBatchPolicy.Missing(20));
        assertThat(next()).contains(new RepairStep.Fill(10, SECOND));
    }

    @Test
    void aRefillWaitsUntilAPeerHasVerifiedItsWholeLog() {
        verifyHalf();
        core.peerVerified(200, 300);
        assertThat(next()).contains(new RepairStep.Refill());
    }

    @Test
    void theSourcesAreStillAskedWhileAPeerIsVerified() {
        verifyHalf();
        core.peerVerified(150, 200);
        nowMs += ReplicaRepairCore.GRACE_MS;
        failToRebuild();
        assertThat(next()).contains(new RepairStep.VerifyPeer(150, PEER));
    }

    @Test
    void aSegmentThatCannotBeRebuiltIsNotReadAgainForEachReader() {
        damage = KnownDamage.NONE;
        core.inspectionFailed(nowMs);
        core.inspectSegment(0, nowMs);
        core.inspectSegment(0, nowMs);
        assertThat(next()).contains(new RepairStep.TransferLeadership());
        assertThat(next()).isEmpty();

        core.inspectSegment(0, nowMs + ReplicaRepairCore.GRACE_MS);
        assertThat(next()).contains(new RepairStep.Inspect(0, Integer.MAX_VALUE));
    }

    @Test
    void aPeerThatIsDamagedElsewhereAllowsNoRefill() {
        verifyHalf();
        core.peerVerificationFailed();
        assertThat(next()).isEmpty();
    }

    @Test
    void aPeerThatCanNoLongerStandInAllowsNoRefill() {
        verifyHalf();
        core.peerVerified(200, 200);
        sources = new RepairSources(List.of(FIRST), List.of(), List.of());
        assertThat(next()).contains(new RepairStep.TransferLeadership());
        failToRebuild();
        assertThat(next()).isEmpty();
    }

    @Test
    void onlyASearchThatBeganAfterTheRequestDecidesAboutGivingUp() {
        sources = new RepairSources(List.of(FIRST), List.of(SECOND), List.of());
        round(new RepairBatchPolicy.Missing(20));
        core.requestGiveUp();
        round(new RepairBatchPolicy.Missing(20));
        assertThat(next()).contains(new RepairStep.DecideGiveUp(List.of(SECOND)));
    }

    @Test
    void rangesThatWereUnavailableAndHaveExpiredLeaveNothing() {
        Growth.assertNone(
                10,
                step -> {
                    DamagedRange range = new DamagedRange(1_000L * step, 1_000L * step + 10);
                    damage = new KnownDamage(List.of(range), List.of(), List.of());
                    assertThat(next()).containsInstanceOf(RepairStep.Inspect.class);
                    assertThat(next()).contains(new RepairStep.Fill(range.startOffset(), FIRST));
                    core.answered(FIRST, new RepairBatchPolicy.Missing(range.endOffset()), range.endOffset());
                    assertThat(next()).contains(new RepairStep.MarkUnavailable(List.of(range)));
                    damage = KnownDamage.NONE;
                    nowMs += ReplicaRepairCore.GRACE_MS;
                    assertThat(next()).isEmpty();
                },
                () -> Map.of("objects", ReachableObjects.count(core)));
    }

    private void verifyHalf() {
        failToRebuild();
        assertThat(next()).isEmpty();
        nowMs += ReplicaRepairCore.GRACE_MS;
        failToRebuild();
        assertThat(next()).contains(new RepairStep.VerifyPeer(0, PEER));
        core.peerVerified(100, 200);
        assertThat(next()).contains(new RepairStep.VerifyPeer(100, PEER));
    }

    private void failToRebuild() {
        round(new RepairBatchPolicy.Usable(List.of(), 20));
        assertThat(next()).contains(new RepairStep.ReplaceSegment());
        core.rebuildFailed(SEGMENT_END);
    }

    private void round(RepairBatchPolicy.Choice ofFirst) {
        assertThat(next()).contains(new RepairStep.Inspect(10, 1));
        answer(10, FIRST, ofFirst);
    }

    private void answer(long offset, RepairSource source, RepairBatchPolicy.Choice choice) {
        assertThat(next()).contains(new RepairStep.Fill(offset, source));
        core.answered(source, choice, SEGMENT_END);
    }

    private Optional<RepairStep> next() {
        return core.next(damage, 0, sources, nowMs);
    }
}
