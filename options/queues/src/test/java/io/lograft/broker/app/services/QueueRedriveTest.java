package io.lograft.broker.app.services;

import static io.lograft.broker.app.services.QueueBench.LETTERS;
import static io.lograft.broker.app.services.QueueBench.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.api.queue.InterceptedRedriveActions;
import io.lograft.broker.concurrent.Task;
import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.broker.queue.redrive.RedriveActions;
import io.lograft.broker.queue.redrive.RedriveOutcome;
import io.lograft.broker.queue.redrive.RedrivePositions;
import io.lograft.broker.queue.runtime.RedriveGroupOffsetStore;
import io.lograft.broker.queue.runtime.RedriveRunner;
import io.lograft.broker.queue.store.QueueStateShard;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.record.RecordHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Redrives over real logs and a real store. */
final class QueueRedriveTest {
    private final QueueBench bench = new QueueBench();
    private final QueueCluster cluster = bench.cluster;
    private final RedriveRunner runner = new RedriveRunner(cluster.taskLoop());
    private final PartitionId letters =
            bench.createTopic(LETTERS, Map.of("errors.deadletterqueue.group.enable", "true"));
    private final PartitionId orders = bench.createTopic("orders", Map.of());

    /** The offsets of the group billing.redrive. */
    private final Map<PartitionId, RedrivePositions.GroupOffset> committed = new HashMap<>();

    private final RedriveGroupOffsetStore group = new RedriveGroupOffsetStore() {
        @Override
        public Map<PartitionId, RedrivePositions.GroupOffset> offsets(String queue) {
            return Map.copyOf(committed);
        }

        @Override
        public void commit(String queue, PartitionId partition, DeadLetterPosition next) {
            committed.put(partition, new RedrivePositions.GroupOffset(next.offset(), true));
        }
    };

    QueueRedriveTest() {
        bench.set("errors.deadletterqueue.topic.name", LETTERS);
    }

    @AfterEach
    void endKilledRedrives() {
        cluster.taskLoop().close();
    }

    private RedriveActions actions() {
        return bench.queues().redriveActions(QUEUE, () -> CompletableFuture.completedFuture(null), group);
    }

    private CompletableFuture<RedriveOutcome> begin(RedriveActions actions) {
        return runner.redrive(actions, cluster.metadata.image().topic(LETTERS).orElseThrow(), Optional.empty());
    }

    /** The numbers of letters that were offered, skipped and postponed. */
    private List<Long> redrive() {
        RedriveOutcome outcome = cluster.await(begin(actions()));
        assertThat(outcome.failure()).isEmpty();
        assertThat(outcome.resume()).isEmpty();
        return List.of(outcome.offered(), outcome.skipped(), outcome.postponed());
    }

    private void kill(PartitionId partition, int count) {
        bench.produce(partition, Collections.nCopies(count, "bad"));
        assertThat(bench.work(partition, QueueSettlement.Kind.REJECT)).hasSize(count);
    }

    private List<Long> accept(PartitionId partition) {
        return bench.work(partition, QueueSettlement.Kind.ACCEPT);
    }

    @Test
    void eachLetterIsOfferedOnceThoughTheGroupExpiresAndTheQueueIsReset() {
        kill(orders, 600);
        assertThat(redrive()).containsExactly(600L, 0L, 0L);
        assertThat(accept(orders)).hasSize(600);
        assertThat(committed).containsEntry(letters, new RedrivePositions.GroupOffset(600, true));

        committed.clear();
        bench.run(orders, QueuePartitionAdminOperation.Reset.toOffset(600));
        cluster.restartAll();
        kill(orders, 1);

        assertThat(redrive()).containsExactly(1L, 0L, 0L);
        assertThat(accept(orders)).containsExactly(600L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9})
    void aKillAfterAnyStepNeitherLosesNorRepeatsALetter(int stepCount) {
        PartitionId refunds = bench.createTopic("refunds", Map.of());
        kill(orders, 200);
        kill(refunds, 100);
        RedriveActions real = actions();
        int[] left = {stepCount};
        CompletableFuture<RedriveOutcome> killed = begin(new InterceptedRedriveActions(real, (request, action) -> {
            Object result = action.get();
            return --left[0] > 0 ? result : Task.await(new CompletableFuture<>());
        }));
        cluster.pass(1_000);
        assertThat(killed).isNotDone();

        cluster.restartAll();
        List<Long> ofOrders = new ArrayList<>(accept(orders));
        List<Long> ofRefunds = new ArrayList<>(accept(refunds));
        redrive();
        ofOrders.addAll(accept(orders));
        ofRefunds.addAll(accept(refunds));

        assertThat(ofOrders).hasSize(200).doesNotHaveDuplicates();
        assertThat(ofRefunds).hasSize(100).doesNotHaveDuplicates();
    }

    @Test
    void anOfferThatComesLateRepeatsNothingEvenAfterAReset() {
        kill(orders, 3);
        CompletableFuture<Void> late = new CompletableFuture<>();
        RedriveActions real = actions();
        CompletableFuture<RedriveOutcome> slow = begin(new InterceptedRedriveActions(real, (request, action) -> {
            if (request instanceof RedriveActions.Offer) {
                Task.await(late);
            }
            return action.get();
        }));
        cluster.pass(100);
        redrive();
        assertThat(accept(orders)).hasSize(3);
        bench.run(orders, QueuePartitionAdminOperation.Reset.toOffset(3));

        late.complete(null);

        assertThat(cluster.await(slow).offered()).isZero();
        assertThat(accept(orders)).isEmpty();
    }

    @Test
    void theRecordsOfARecreatedTopicAreNotOfferedThoughTheyLookTheSame() {
        kill(orders, 3);
        cluster.deleteTopic("orders");
        PartitionId recreated = bench.createTopic("orders", Map.of());
        bench.produce(recreated, Collections.nCopies(5, "bad"));
        assertThat(accept(recreated)).hasSize(5);

        assertThat(redrive()).containsExactly(0L, 3L, 0L);
        assertThat(accept(recreated)).isEmpty();
    }

    @Test
    void lettersAndThePositionOfTheFormerReleaseAreHonoured() {
        bench.produce(orders, List.of("a", "b", "c"));
        accept(orders);
        List<String> values = List.of("a", "b", "another");
        for (int offset = 0; offset < 3; offset++) {
            bench.produce(
                    letters,
                    List.of(values.get(offset)),
                    header("topic", "orders"),
                    header("partition", "0"),
                    header("offset", "" + offset),
                    header("group", QUEUE));
        }
        bench.produce(
                letters,
                List.of("a"),
                header("topic", "orders"),
                header("partition", "0"),
                header("offset", "0"),
                header("group", "other"));
        committed.put(letters, new RedrivePositions.GroupOffset(1, false));

        assertThat(redrive()).containsExactly(1L, 1L, 0L);
        assertThat(accept(orders)).containsExactly(1L);
    }

    private static RecordHeader header(String name, String value) {
        return new RecordHeader("__dlq.errors." + name, value.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aPositionOfTheFormerReleaseOutlivesItsGroupOnceARedriveHasSeenIt() {
        kill(orders, 2);
        committed.put(letters, new RedrivePositions.GroupOffset(2, false));
        assertThat(redrive()).containsExactly(0L, 0L, 0L);

        committed.clear();

        assertThat(redrive()).containsExactly(0L, 0L, 0L);
    }

    @Test
    void aPositionBeyondALostTailSkipsNoLaterLetter() {
        kill(orders, 2);
        redrive();
        accept(orders);
        int epoch = cluster.metadata.image().partition(letters).orElseThrow().leaderEpoch();
        assertThat(cluster.await(bench.queues().restoreRedrive(QUEUE, letters, new DeadLetterPosition(epoch, 50)))
                        .message())
                .isEmpty();
        bench.newEpoch(letters);
        kill(orders, 1);

        assertThat(redrive()).containsExactly(1L, 0L, 0L);
    }

    @Test
    void afterTheWayBackTheLettersCanBeRedrivenAgain() {
        kill(orders, 2);
        redrive();

        bench.run(
                orders,
                new QueuePartitionAdminOperation.Reset(
                        UnfinishedQueueRecords.allFrom(2), QueuePartitionAdminOperation.Reset.Cause.WAY_BACK));
        committed.clear();
        assertThat(redrive()).as("with the stored position").containsExactly(0L, 0L, 0L);
        committed.clear();
        assertThat(cluster.await(bench.queues().removeRedrivePositions(QUEUE)).message())
                .isEmpty();

        assertThat(redrive()).containsExactly(2L, 0L, 0L);
    }

    @Test
    void thePositionIsBackedUpAndIsDeletedWithItsQueue() {
        kill(orders, 2);
        redrive();
        assertThat(saved())
                .filteredOn(start -> start.deadLetterEpoch().isPresent())
                .singleElement()
                .satisfies(position -> {
                    assertThat(position.partition()).isEqualTo(letters);
                    assertThat(position.offset()).isEqualTo(2);
                });

        assertThat(cluster.await(bench.queues().delete(QUEUE, Optional.empty())).message())
                .isEmpty();

        assertThat(saved()).isEmpty();
    }

    private List<QueueStateShard.Start> saved() {
        return cluster.members().stream()
                .flatMap(member -> cluster.await(cluster.queuesOf(member).snapshots()).stream())
                .flatMap(shard -> shard.entries().stream())
                .toList();
    }

    private CompletableFuture<RedriveOutcome> beginChosen(RedriveActions actions, Long... offsets) {
        return runner.redriveChosen(actions, Map.of(letters, Set.of(offsets)));
    }

    private long redriveChosen(Long... offsets) {
        RedriveOutcome outcome = cluster.await(beginChosen(actions(), offsets));
        assertThat(outcome.failure()).isEmpty();
        assertThat(outcome.skipped()).isZero();
        return outcome.offered();
    }

    @Test
    void chosenLettersAreOfferedOnceAndTheOthersStayForLater() {
        kill(orders, 600);
        assertThat(redriveChosen(3L, 400L, 599L)).isEqualTo(3);
        assertThat(accept(orders)).containsExactly(3L, 400L, 599L);

        bench.run(orders, QueuePartitionAdminOperation.Reset.toOffset(600));
        cluster.restartAll();
        assertThat(redriveChosen(2L, 3L)).isEqualTo(1);
        assertThat(accept(orders)).containsExactly(2L);

        assertThat(redrive()).containsExactly(596L, 0L, 0L);
        assertThat(accept(orders)).hasSize(596).doesNotContain(2L, 3L, 400L, 599L);
        assertThat(redriveChosen(3L, 7L)).isZero();
    }

    @Test
    void aChosenLetterThatAClientHasRedrivenIsNotOfferedAgain() {
        kill(orders, 3);
        committed.put(letters, new RedrivePositions.GroupOffset(2, false));

        assertThat(redriveChosen(1L, 2L)).isEqualTo(1);
        assertThat(accept(orders)).containsExactly(2L);
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3, 9_000})
    void anOffsetWithoutALetterOfTheQueueStopsAllChosenOnes(long wrong) {
        kill(orders, 2);
        bench.produce(letters, List.of("no letter"));

        Failure failed =
                cluster.await(beginChosen(actions(), 0L, wrong)).failure().orElseThrow();

        assertThat(failed.code()).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(failed.message()).contains("offset " + wrong + " of partition 0");
        assertThat(accept(orders)).isEmpty();
    }

    @Test
    void aBrokerThatRunsTooManyRedrivesRefusesTheNextUntilOneEnds() {
        kill(orders, 1);
        CompletableFuture<Void> answer = new CompletableFuture<>();
        RedriveActions slow = new InterceptedRedriveActions(actions(), (request, action) -> {
            Task.await(answer);
            throw new RequestFailedException(ErrorCode.UNAVAILABLE, "no leader");
        });
        for (int i = 0; i < 256; i++) {
            assertThat(begin(slow)).isNotDone();
        }

        assertThat(begin(actions()).resultNow().failure().orElseThrow().code()).isEqualTo(ErrorCode.BUSY);

        answer.complete(null);
        cluster.pass(100);
        assertThat(redrive()).containsExactly(1L, 0L, 0L);
    }

    @Test
    void aChosenRedriveWhoseAnswerIsLostCanBeRepeated() {
        kill(orders, 3);
        RedriveActions real = actions();
        RedriveActions losing = new InterceptedRedriveActions(real, (request, action) -> {
            Object result = action.get();
            if (request instanceof RedriveActions.Offer) {
                throw new RequestFailedException(ErrorCode.UNAVAILABLE, "lost");
            }
            return result;
        });
        assertThat(cluster.await(beginChosen(losing, 1L)).failure()).isPresent();
        cluster.restartAll();
        assertThat(accept(orders)).containsExactly(1L);

        assertThat(redriveChosen(1L)).isZero();
    }
}
