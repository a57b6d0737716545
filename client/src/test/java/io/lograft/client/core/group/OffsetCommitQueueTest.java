package io.lograft.client.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.core.group.OffsetCommitQueue.Effect;
import io.lograft.client.core.group.OffsetCommitQueue.Effect.Done;
import io.lograft.client.core.group.OffsetCommitQueue.Effect.Send;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OffsetCommitQueueTest {
    private static final PartitionId A = new PartitionId(new TopicId(1, 2), 0);
    private static final PartitionId B = new PartitionId(new TopicId(1, 2), 1);
    private static final Failure LOST = new Failure(ErrorCode.UNAVAILABLE, "lost");

    private final OffsetCommitQueue queue = new OffsetCommitQueue(true);
    private final List<Effect> effects = new ArrayList<>();
    private long nowMs = 1_000;

    @Test
    void oneRequestIsOnItsWayAndTheNextHasAllThatCameMeanwhile() {
        add(1, Map.of(A, at(1)));
        assertThat(take()).containsExactly(new Send(Map.of(A, at(1))));
        add(2, Map.of(A, at(2), B, at(7)));
        add(3, Map.of(A, at(1)));
        assertThat(take()).isEmpty();

        queue.onResponse(Map.of(), nowMs, effects);

        assertThat(take()).containsExactly(new Done(1, null), new Send(Map.of(A, at(1), B, at(7))));
        queue.onResponse(Map.of(), nowMs, effects);
        assertThat(take()).containsExactly(new Done(2, null), new Done(3, null));
        assertThat(queue.dueMs()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aRefusedPartitionFailsOnlyTheCommitThatIncludedIt() {
        Failure refusal = new Failure(ErrorCode.UNKNOWN_TOPIC, "gone");
        add(1, Map.of(A, at(1)));
        queue.onFailure(LOST, nowMs, effects);
        add(2, Map.of(B, at(2)));
        nowMs += 20;
        queue.tick(nowMs, effects);
        take();

        queue.onResponse(Map.of(B, refusal), nowMs, effects);

        assertThat(take()).containsExactly(new Done(1, null), new Done(2, refusal));
    }

    @Test
    void aLostAnswerIsAskedForAgainUntilTheDeadline() {
        queue.add(1, Map.of(A, at(1)), nowMs, nowMs + 100, effects);
        int sends = 0;
        while (effects.stream().noneMatch(Done.class::isInstance)) {
            sends += take().size();
            queue.onFailure(LOST, nowMs, effects);
            nowMs = Math.min(nowMs + 1_000, queue.dueMs());
            queue.tick(nowMs, effects);
        }

        assertThat(take()).containsExactly(new Done(1, LOST));
        assertThat(sends).isEqualTo(3);
        assertThat(queue.dueMs()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aRetryNeverGoesBelowAnOffsetThatALostRequestMayHaveCommitted() {
        add(1, Map.of(A, at(1)));
        queue.onFailure(LOST, nowMs, effects);
        queue.add(2, Map.of(A, at(5), B, at(7)), nowMs, nowMs + 30, effects);
        nowMs += 20;
        queue.tick(nowMs, effects);
        take();

        queue.onFailure(LOST, nowMs, effects);
        nowMs += 40;
        queue.tick(nowMs, effects);

        assertThat(take()).containsExactly(new Done(2, LOST), new Send(Map.of(A, at(5))));
    }

    @Test
    void anEpochThatIsLeftBehindIsForgivenAFewTimes() {
        Failure late = new Failure(ErrorCode.ILLEGAL_GENERATION, "late");
        add(1, Map.of(A, at(1)));
        for (int i = 0; i < 5; i++) {
            assertThat(take()).hasSize(1);
            queue.onFailure(late, nowMs, effects);
            nowMs = queue.dueMs();
            queue.tick(nowMs, effects);
        }
        take();
        queue.onFailure(late, nowMs, effects);

        assertThat(take()).containsExactly(new Done(1, late));
    }

    @Test
    void whereTheCoordinatorDoesNotKnowWhoseAPartitionIsNoCommitOutlivesItsGeneration() {
        for (ErrorCode code : List.of(ErrorCode.ILLEGAL_GENERATION, ErrorCode.REBALANCE_IN_PROGRESS)) {
            OffsetCommitQueue classic = new OffsetCommitQueue(false);
            Failure ended = new Failure(code, "over");
            classic.add(1, Map.of(A, at(1)), nowMs, nowMs + 60_000, effects);
            take();

            classic.onFailure(ended, nowMs, effects);

            assertThat(take()).containsExactly(new Done(1, ended));
        }
    }

    @Test
    void aNonRetriableErrorFailsTheCommitAndTheNextIsSent() {
        Failure unknown = new Failure(ErrorCode.UNKNOWN_MEMBER, "who?");
        add(1, Map.of(A, at(1)));
        add(2, Map.of(A, at(2)));
        take();

        queue.onFailure(unknown, nowMs, effects);

        assertThat(take()).containsExactly(new Done(1, unknown), new Send(Map.of(A, at(2))));
    }

    @Test
    void noMoreThanSoManyWait() {
        add(0, Map.of(A, at(0)));
        for (int i = 1; i <= OffsetCommitQueue.WAITING_MAX; i++) {
            add(i, Map.of(A, at(i)));
        }
        assertThat(take()).hasSize(1);

        add(5_000, Map.of(A, at(1)));

        assertThat(take())
                .singleElement()
                .isInstanceOfSatisfying(
                        Done.class, done -> assertThat(done.failure().code()).isEqualTo(ErrorCode.BUSY));
    }

    @Test
    void allCommitsFailWhenTheMemberIsEvictedAndALateResponseIsIgnored() {
        add(1, Map.of(A, at(1)));
        add(2, Map.of(A, at(2)));
        take();

        queue.failAll(LOST, effects);
        assertThat(take()).containsExactly(new Done(1, LOST), new Done(2, LOST));
        add(3, Map.of(A, at(3)));
        assertThat(take()).as("the first is still on its way").isEmpty();
        queue.onResponse(Map.of(), nowMs, effects);
        assertThat(take()).containsExactly(new Send(Map.of(A, at(3))));
    }

    @Test
    void aPartitionThatIsAssignedAgainGetsNoOffsetFromBefore() {
        Failure anew = new Failure(ErrorCode.ILLEGAL_GENERATION, "assigned anew");
        add(1, Map.of(A, at(88)));
        add(2, Map.of(A, at(90), B, at(10)));
        add(3, Map.of(B, at(11)));
        queue.onFailure(LOST, nowMs, effects);
        take();

        queue.withdraw(Set.of(A), anew, effects);
        assertThat(take()).containsExactly(new Done(1, anew));

        queue.tick(queue.dueMs(), effects);
        assertThat(take()).containsExactly(new Send(Map.of(B, at(11))));
        queue.onResponse(Map.of(), nowMs, effects);
        assertThat(take()).containsExactly(new Done(2, anew), new Done(3, null));
    }

    @Test
    void nothingToCommitIsDoneAtOnce() {
        add(1, Map.of());

        assertThat(take()).containsExactly(new Done(1, null));
    }

    private void add(long id, Map<PartitionId, OffsetCommitEntry> points) {
        queue.add(id, points, nowMs, nowMs + 60_000, effects);
    }

    private List<Effect> take() {
        List<Effect> taken = List.copyOf(effects);
        effects.clear();
        return taken;
    }

    private static OffsetCommitEntry at(long offset) {
        return new OffsetCommitEntry(offset, -1, "", false);
    }
}
