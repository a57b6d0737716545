package io.lograft.broker.host.scrub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.invariant.BrokenInvariantException;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of the scrub's steps, and when it gives a replica up. */
final class ScrubCoreTest implements ScrubReplicaView {
    private static final PartitionId FIRST = new PartitionId(new TopicId(1, 1), 0);
    private static final PartitionId SECOND = new PartitionId(new TopicId(1, 1), 1);
    private static final BrokerId PEER = new BrokerId(2);
    private static final long INTERVAL_MS = 1_000_000;

    private List<PartitionId> replicas = List.of(FIRST);
    private Peers others = new Peers(List.of(PEER), List.of(PEER), 1);
    private ScrubCore core = new ScrubCore(this, INTERVAL_MS, 0, ScrubProgress.NONE);
    private long nowMs = 1;
    private long startOffset;

    @Test
    void aPassDoesNotChaseAGrowingLogAndTheNextWaitsForItsInterval() {
        next();
        core.verified(5, 10);
        next();
        core.verified(10, 50);
        assertThat(next()).isEmpty();
        restart();
        assertThat(next()).isEmpty();

        nowMs += INTERVAL_MS;
        assertThat(next()).contains(new ScrubStep.Verify(FIRST, 0));
    }

    @Test
    void theOnlyCopyStaysAndIsRememberedWhileThePassContinues() {
        replicas = List.of(FIRST, SECOND);
        others = new Peers(List.of(), List.of(), 1);
        next();
        core.damaged(7, 8);
        assertThat(next()).contains(new ScrubStep.Verify(SECOND, 0));
        core.verified(3, 10);

        restart();
        assertThat(core.progress().damagedCount()).isOne();
        assertThat(next()).contains(new ScrubStep.Verify(SECOND, 3));
        assertThat(next()).contains(new ScrubStep.Verify(FIRST, 7));
        replicas = List.of();
        assertThat(next()).isEmpty();
        assertThat(core.progress().damagedCount()).isZero();
    }

    @Test
    void damageThatAReaderHasMetIsRepairedWhileThePassStillWaits() {
        core = new ScrubCore(this, INTERVAL_MS, INTERVAL_MS, ScrubProgress.NONE);
        assertThat(next()).isEmpty();

        core.suspect(FIRST, 7);
        assertThat(next()).contains(new ScrubStep.Verify(FIRST, 7));
        core.damaged(7, 8);
        core.suspect(FIRST, 7);

        assertThat(core.progress().damaged()).containsExactly(new ScrubProgress.Point(FIRST, 7, 8));
        assertThat(next()).contains(new ScrubStep.Patch(FIRST, 7, PEER));
        assertThat(next()).contains(new ScrubStep.Verify(FIRST, 7));
        core.verified(10, 10);
        assertThat(next()).contains(new ScrubStep.Verify(FIRST, 0));
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 8})
    void damageThatStaysDoesNotHideAnotherPlaceThatAReaderMeets(long offset) {
        pauseAtDamage();

        core.suspect(FIRST, offset);

        assertThat(next()).contains(new ScrubStep.Verify(FIRST, offset));
        core.verified(offset + 2, 10);
        assertThat(next()).contains(new ScrubStep.Verify(FIRST, 7));
    }

    @Test
    void aPauseEndsWhenAPeerReturns() {
        pauseAtDamage();

        others = new Peers(List.of(PEER), List.of(), 1);

        assertThat(next()).contains(new ScrubStep.Verify(FIRST, 7));
    }

    @Test
    void aPauseEndsWhenTheDamagedRecordsAreDeleted() {
        pauseAtDamage();

        startOffset = 7;
        assertThat(next()).isEmpty();
        startOffset = 8;

        assertThat(next()).contains(new ScrubStep.Verify(FIRST, 7));
    }

    private void pauseAtDamage() {
        others = new Peers(List.of(), List.of(), 1);
        next();
        core.damaged(7, 8);
        assertThat(next()).isEmpty();
        assertThat(next()).isEmpty();
    }

    @Test
    void aRefillWaitsUntilAPeerHasVerifiedItsWholeLog() {
        surveyHalf();
        core.peerVerified(PEER, 10, 20);
        assertThat(next()).contains(new ScrubStep.Refill(FIRST, 7));
    }

    @Test
    void aPeerThatIsDamagedElsewhereAllowsNoRefill() {
        surveyHalf();
        core.peerVerificationFailed(PEER);
        assertThat(next()).isEmpty();
        nowMs += 10_000;
        assertThat(next()).contains(new ScrubStep.Verify(FIRST, 7));
    }

    @Test
    void aPeerThatHasLeftTheIsrAllowsNoRefill() {
        surveyHalf();
        core.peerVerified(PEER, 10, 10);
        others = new Peers(List.of(PEER), List.of(), 1);
        assertThat(next()).isEmpty();
    }

    @Test
    void noRefillTakesTheIsrBelowItsMinimum() {
        surveyHalf();
        core.peerVerified(PEER, 10, 10);
        others = new Peers(List.of(PEER), List.of(PEER), 2);
        assertThat(next()).isEmpty();
    }

    @Test
    void aSecondResultOfOneStepCannotSkipBatches() {
        next();
        core.verified(5, 10);

        assertThatThrownBy(() -> core.verified(10, 10)).isInstanceOf(BrokenInvariantException.class);
    }

    @Test
    void onlyThePeerThatWasAskedCanCompleteItsVerification() {
        surveyHalf();

        assertThatThrownBy(() -> core.peerVerified(new BrokerId(3), 10, 10))
                .isInstanceOf(BrokenInvariantException.class);
        assertThatThrownBy(() -> core.verified(10, 10)).isInstanceOf(BrokenInvariantException.class);
    }

    private void surveyHalf() {
        next();
        assertThat(core.damaged(7, 8)).isTrue();
        assertThat(next()).contains(new ScrubStep.Patch(FIRST, 7, PEER));
        assertThat(next()).contains(new ScrubStep.Verify(FIRST, 7));
        assertThat(core.damaged(7, 8)).isFalse();
        assertThat(next()).contains(new ScrubStep.VerifyPeer(FIRST, 0, PEER));
        core.peerVerified(PEER, 5, 10);
        assertThat(next()).contains(new ScrubStep.VerifyPeer(FIRST, 5, PEER));
    }

    private Optional<ScrubStep> next() {
        return core.next(nowMs, nowMs);
    }

    private void restart() {
        core = new ScrubCore(
                this,
                INTERVAL_MS,
                0,
                ScrubProgress.parse(core.progress().lines()).orElseThrow());
    }

    @Override
    public Stream<PartitionId> replicas() {
        return replicas.stream();
    }

    @Override
    public long startOffset(PartitionId id) {
        return startOffset;
    }

    @Override
    public Optional<Peers> others(PartitionId id) {
        return replicas.contains(id) ? Optional.of(others) : Optional.empty();
    }
}
