package io.lograft.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.runtime.ProduceBatchRequest;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A core's own actions and events, with a core that is no group and a log whose outcomes the test chooses. */
final class DeferredActionsTest {
    private static final ProduceOutcome COMMITTED = new ProduceOutcome.Acknowledged(0, 0, 0, 1, 1, false);

    private final SimWorld world = new SimWorld(1, false);
    private final Deque<ProduceBatchRequest> appends = new ArrayDeque<>();
    private final List<String> actions = new ArrayList<>();
    private final List<String> replies = new ArrayList<>();
    private final List<CoordinatorInbox<String>> inboxes = new ArrayList<>();
    private final CoordinatorShard<Decider, String, String> shard =
            new CoordinatorShard<>(new TextKind(), new EmptyLog(), new WorldLoop(), inbox -> {
                inboxes.add(inbox);
                return new Decider();
            });

    @BeforeEach
    void decide() {
        shard.viewChanged();
        pass(1);
        shard.handle("commit", new CompletableFuture<>(), replies::add);
    }

    @Test
    void anActionWaitsUntilItsDecisionIsCommitted() {
        pass(1_000);
        assertThat(actions).isEmpty();

        answerAppend(COMMITTED);

        assertThat(actions).containsExactly("commit");
        assertThat(replies).containsExactly("decided");
    }

    @Test
    void anActionOutlastsTheRefusalOfItsClient() {
        for (int attempt = 0; attempt < 30; attempt++) {
            answerAppend(new ProduceOutcome.Refused(ErrorCode.NOT_ENOUGH_REPLICAS, "one replica is in sync"));
        }
        assertThat(replies).containsExactly("COORDINATOR_NOT_AVAILABLE");
        assertThat(actions).isEmpty();

        answerAppend(COMMITTED);

        assertThat(actions).containsExactly("commit");
        assertThat(replies).hasSize(1);
    }

    @Test
    void anActionWhoseDecisionIsInDoubtNeverRuns() {
        answerAppend(new ProduceOutcome.Refused(ErrorCode.NOT_LEADER, "another broker leads"));
        pass(1_000);

        shard.handle("abort", new CompletableFuture<>(), replies::add);
        answerAppend(COMMITTED);

        assertThat(actions).containsExactly("abort");
    }

    @Test
    void anEventReachesOnlyTheCoreThatItIsFor() {
        answerAppend(new ProduceOutcome.Refused(ErrorCode.NOT_LEADER, "another broker leads"));
        pass(1_000);

        inboxes.getFirst().post(turn -> turn.whenCommitted(() -> actions.add("old")));
        inboxes.getLast().post(turn -> turn.whenCommitted(() -> actions.add("new")));
        pass(1);

        assertThat(inboxes).extracting(CoordinatorInbox::isCurrent).containsExactly(false, true);
        assertThat(actions).containsExactly("new");
    }

    private void answerAppend(ProduceOutcome outcome) {
        appends.removeFirst().reply().complete(outcome, -1);
        pass(100);
    }

    private void pass(long ms) {
        world.runUntil(world.nowMs() + ms);
    }

    /** Writes each request, and acts on it once it is committed. */
    private final class Decider implements CoordinatorCore<String, String> {
        @Override
        public void replay(CoordinatorRecord record) {
            throw new AssertionError("the log is empty");
        }

        @Override
        public void loaded(CoordinatorEffectCollector<String> turn) {}

        @Override
        public void handle(long requestId, String request, CoordinatorEffectCollector<String> turn) {
            turn.append(List.of(new CoordinatorRecord(ByteString.copyFromUtf8(request), Optional.empty())));
            turn.whenCommitted(() -> actions.add(request));
            turn.reply(requestId, "decided");
        }

        @Override
        public void tick(CoordinatorEffectCollector<String> turn) {
            throw new AssertionError("no tick is due");
        }

        @Override
        public long nextDeadlineMs() {
            return Long.MAX_VALUE;
        }
    }

    private static final class TextKind implements CoordinatorKind<String, String> {
        @Override
        public InternalTopic topic() {
            return InternalTopic.TRANSACTIONS;
        }

        @Override
        public int partitionOf(String request, int partitionCount) {
            return 0;
        }

        @Override
        public String refusal(ErrorCode code, String message) {
            return code.name();
        }

        @Override
        public boolean isBulky(String request) {
            return false;
        }
    }

    private final class EmptyLog implements CoordinatorLogAccess {
        @Override
        public String name() {
            return "internal-0";
        }

        @Override
        public ReplicaReadBounds view() {
            return ReplicaReadBounds.leaderOnly(true, 0, 0, 0);
        }

        @Override
        public long logEndOffset() {
            return 0;
        }

        @Override
        public LogReadResult read(long offset, int maxBytes, long endOffset) {
            throw new AssertionError("the log is empty");
        }

        @Override
        public boolean produce(ProduceBatchRequest work) {
            return appends.add(work);
        }

        @Override
        public void readFailed(IOException failed) {
            throw new AssertionError(failed);
        }
    }

    private final class WorldLoop implements CoordinatorLoop {
        @Override
        public void execute(Runnable task) {
            world.after(0, task);
        }

        @Override
        public void schedule(long delayMs, Runnable task) {
            world.after(delayMs, task);
        }

        @Override
        public Clock clock() {
            return world.clock();
        }

        @Override
        public boolean isClockSound() {
            return true;
        }
    }
}
