package io.lograft.broker.transaction;

import static io.lograft.broker.transaction.ShardScene.A;
import static io.lograft.broker.transaction.ShardScene.B;
import static io.lograft.broker.transaction.ShardScene.GROUP;
import static io.lograft.broker.transaction.ShardScene.granted;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.record.TransactionMarker.Outcome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The topic of the partitions A and B is deleted while a transaction is open. */
final class DeletedParticipantTest {
    private static final TopicId ORDERS =
            ((TransactionParticipant.Partition) A).id().topic();
    private static final TransactionParticipant ELSEWHERE =
            new TransactionParticipant.Partition(new PartitionId(new TopicId(2, 2), 0));

    private final ShardScene scene = new ShardScene();
    private final TransactionalProducerIdAndEpoch producer = scene.init();

    @ParameterizedTest
    @EnumSource
    void aCommitAbortsRecordsAndOffsetsWhileTheTopicCanBeRestored(TransactionProtocolVersion flow) {
        scene.add(producer, A, ELSEWHERE, GROUP);
        scene.topics.put(ORDERS, new TopicIncarnationLookup.Incarnation("orders", true, 0));

        assertAborted(flow);

        scene.writeMarkers();
        TransactionalProducerIdAndEpoch next = granted(scene.reinit(producer));
        scene.add(next, ELSEWHERE);
        granted(scene.end(next, Outcome.COMMIT, flow));
    }

    @ParameterizedTest
    @EnumSource
    void aCoordinatorThatSawNeitherTheDeletionNorTheRestoreAbortsToo(TransactionProtocolVersion flow) {
        restoreAt(4);
        scene.add(producer, A, ELSEWHERE, GROUP);
        restoreAt(9);
        scene.failOver();

        assertAborted(flow);
    }

    @Test
    void aWriteToTheRestoredTopicDoesNotMakeUpForTheLostOnes() {
        scene.add(producer, A, ELSEWHERE, GROUP);
        restoreAt(4);
        scene.add(producer, A, B);

        assertAborted(TransactionProtocolVersion.V2);
    }

    @Test
    void aTopicThatJoinsAfterItsRestoreLacksNothing() {
        scene.add(producer, ELSEWHERE);
        restoreAt(4);
        scene.add(producer, A);
        scene.failOver();

        granted(scene.end(producer, Outcome.COMMIT, TransactionProtocolVersion.V2));
    }

    @Test
    void aTopicThatIsGoneForGoodStopsNoCommit() {
        restoreAt(4);
        scene.add(producer, A, ELSEWHERE);
        scene.topics.clear();

        granted(scene.end(producer, Outcome.COMMIT, TransactionProtocolVersion.V2));
    }

    @Test
    void aCommitFromBeforeTheDeletionCanBeRepeated() {
        scene.add(producer, A, ELSEWHERE);
        granted(scene.end(producer, Outcome.COMMIT, TransactionProtocolVersion.CLASSIC));
        scene.topics.put(ORDERS, new TopicIncarnationLookup.Incarnation("orders", true, 0));

        granted(scene.end(producer, Outcome.COMMIT, TransactionProtocolVersion.CLASSIC));
    }

    private void restoreAt(int epoch) {
        scene.topics.put(ORDERS, new TopicIncarnationLookup.Incarnation("orders", false, epoch));
    }

    private void assertAborted(TransactionProtocolVersion flow) {
        TransactionReply.Refused refused = (TransactionReply.Refused) scene.end(producer, Outcome.COMMIT, flow);

        assertThat(refused.code()).isEqualTo(ErrorCode.TRANSACTION_ABORTED);
        assertThat(refused.message()).contains("topic orders was deleted");
        assertThat(scene.markers)
                .allMatch(marker -> marker.decision().outcome() == Outcome.ABORT)
                .extracting(TransactionEffect.WriteMarker::participant)
                .contains(A, ELSEWHERE, GROUP);
        assertThat(scene.endings).containsExactly(TransactionEndReason.DELETION);
        assertThat(scene.end(producer, Outcome.COMMIT, flow))
                .hasFieldOrPropertyWithValue("code", ErrorCode.TRANSACTION_ABORTED);
    }
}
