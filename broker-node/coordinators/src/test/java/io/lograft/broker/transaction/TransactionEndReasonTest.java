package io.lograft.broker.transaction;

import static io.lograft.broker.transaction.ShardScene.A;
import static io.lograft.broker.transaction.ShardScene.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.record.TransactionMarker.Outcome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each transaction is counted once, with its cause. */
final class TransactionEndReasonTest {
    private final ShardScene scene = new ShardScene();
    private final TransactionalProducerIdAndEpoch producer = scene.init();

    @ParameterizedTest
    @EnumSource
    void theCauseIsCountedOnceAlsoIfTheRequestIsRepeatedAtAnotherCoordinator(TransactionEndReason cause) {
        scene.add(producer, A, B);
        Runnable end = switch (cause) {
            case COMMIT -> () -> scene.end(producer, Outcome.COMMIT, TransactionProtocolVersion.V2);
            case ABORT -> () -> scene.end(producer, Outcome.ABORT, TransactionProtocolVersion.CLASSIC);
            case TIMEOUT -> () -> scene.pass(ShardScene.TIMEOUT_MS);
            case OPERATOR -> () -> scene.send(new TransactionRequest.Abort(ShardScene.ID));
            case FENCED -> scene::init;
            case DELETION ->
                () -> {
                    scene.topics.put(
                            ((TransactionParticipant.Partition) A).id().topic(),
                            new TopicIncarnationLookup.Incarnation("orders", true, 0));
                    scene.end(producer, Outcome.COMMIT, TransactionProtocolVersion.V2);
                };
        };

        end.run();
        scene.failOver();
        end.run();

        assertThat(scene.endings).containsExactly(cause);
    }

    @Test
    void anAbortAtAPartitionIsAnOperators() {
        scene.add(producer, A);
        scene.send(new TransactionRequest.Resolve(producer, A, -1, true));
        assertThat(scene.endings).containsExactly(TransactionEndReason.OPERATOR);
    }

    @Test
    void anAbortWithNothingOpenIsNotCounted() {
        scene.end(producer, Outcome.ABORT, TransactionProtocolVersion.V2);
        assertThat(scene.endings).isEmpty();
    }
}
