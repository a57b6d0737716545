package io.lograft.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.mirror.MirrorOffsetCommitPolicy.LocalOffset;
import io.lograft.broker.mirror.SourceClusterClient.Position;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MirrorOffsetCommitPolicyTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final Map<TopicPartition, LocalOffset> here = new HashMap<>();
    private MirrorOffsetCommitPolicy policy = new MirrorOffsetCommitPolicy(Duration.ofDays(7));
    private long nowMs;

    @Test
    void anOffsetIsClampedAndFollowsTheCopy() {
        assertThat(copy(90, 50)).contains(50L);
        assertThat(copy(90, 70)).contains(70L);
        assertThat(copy(90, 100)).contains(90L);
        assertThat(copy(90, 120)).isEmpty();
    }

    @Test
    void aResetAtTheSourceIsCopied() {
        copy(90, 100);
        assertThat(copy(10, 100)).contains(10L);
    }

    @Test
    void aGroupThatHasMovedHereDoesNotFallBack() {
        copy(40, 100);
        here.put(ORDERS, new LocalOffset(80, false));
        assertThat(copy(41, 100)).isEmpty();
        policy = new MirrorOffsetCommitPolicy(Duration.ofDays(7));
        assertThat(copy(41, 100)).isEmpty();
    }

    @Test
    void anIdleOffsetIsRenewedUnlessItWasResetHere() {
        copy(40, 100);
        nowMs += Duration.ofHours(1).toMillis();
        assertThat(copy(40, 100)).contains(40L);
        here.put(ORDERS, new LocalOffset(0, false));
        nowMs += Duration.ofHours(1).toMillis();
        assertThat(copy(40, 100)).isEmpty();
    }

    @Test
    void anIdleOffsetIsRenewedWellBeforeAShortRetentionEnds() {
        policy = new MirrorOffsetCommitPolicy(Duration.ofMinutes(30));
        copy(40, 100);

        nowMs += Duration.ofMinutes(1).toMillis();
        assertThat(copy(40, 100)).isEmpty();
        nowMs += Duration.ofMinutes(5).toMillis();
        assertThat(copy(40, 100)).contains(40L);
    }

    @Test
    void anotherBrokersCopyFollowsASourceThatHasGoneBackOnceItIsReadAgain() {
        copy(90, 100);
        policy = new MirrorOffsetCommitPolicy(Duration.ofDays(7));

        assertThat(copy(10, 100))
                .as("this read may be older than the other broker's")
                .isEmpty();
        nowMs++;
        assertThat(copy(10, 100)).contains(10L);
    }

    @Test
    void aTopicThatIsCopiedAgainGetsItsIdleOffsetsAgain() {
        policy.useTopics(Map.of("orders", new TopicId(1, 1)));
        copy(40, 100);
        here.clear();
        policy.useTopics(Map.of("orders", new TopicId(2, 2)));

        assertThat(policy.hasHandled("g", ORDERS)).isFalse();
        assertThat(copy(40, 100)).contains(40L);
    }

    @Test
    void anOffsetThatWasCommittedHereStaysUntilItIsDeletedAlsoBehindTheSources() {
        copy(40, 100);
        here.put(ORDERS, new LocalOffset(40, false));

        assertThat(copy(60, 100)).isEmpty();
        assertThat(policy.hasMoved("g")).isTrue();
        here.clear();
        assertThat(copy(60, 100)).contains(60L);
        assertThat(policy.hasMoved("g")).isFalse();
    }

    @Test
    void aNegativeOffsetIsNoPosition() {
        assertThat(copy(-1, 100)).isEmpty();
    }

    private Optional<Long> copy(long atSource, long end) {
        Map<TopicPartition, Position> due =
                policy.due("g", Map.of(ORDERS, Position.atOffset(atSource, "")), Map.of(ORDERS, end), nowMs);
        Optional<Long> commit = Optional.ofNullable(
                        policy.commits("g", due, here, nowMs, nowMs).get(ORDERS))
                .map(Position::offset);
        commit.ifPresent(offset -> here.put(ORDERS, new LocalOffset(offset, true)));
        policy.done("g", due, nowMs);
        return commit;
    }
}
