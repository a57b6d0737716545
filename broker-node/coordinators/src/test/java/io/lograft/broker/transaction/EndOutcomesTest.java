package io.lograft.broker.transaction;

import static io.lograft.broker.transaction.ShardScene.A;
import static io.lograft.broker.transaction.ShardScene.ID;
import static io.lograft.broker.transaction.ShardScene.TIMEOUT_MS;
import static io.lograft.broker.transaction.ShardScene.granted;
import static io.lograft.record.TransactionMarker.Outcome.ABORT;
import static io.lograft.record.TransactionMarker.Outcome.COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.record.TransactionMarker.Outcome;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The outcomes of {@link InitProducerAndEndTxnHandler#end}. A cell has the epoch that the producer is granted, or the
 * refusal, and then the marker that the request causes. A producer keeps to one flow.
 */
final class EndOutcomesTest {
    private static final long CONNECTION = 7;

    /** What has happened before the producer asks, with the epoch that it had then. */
    enum Before {
        NOTHING_BEGUN,
        OPEN,
        OPEN_IN_LAST_EPOCH,
        OPEN_BY_NEWER_CONNECTION,
        OPEN_ON_DELETED_TOPIC,
        COMMITTED,
        ABORTED,
        COMMITTED_AND_NEXT_OPEN,
        TIMED_OUT,
        FENCED_WHILE_OPEN,
        FENCED_AFTER_COMMIT,
        FENCED_AFTER_ABORT,
        OPEN_BY_OTHER_PRODUCER_ID
    }

    @ParameterizedTest(name = "{0} in flow {1}")
    @CsvSource(delimiter = '|', textBlock = """
        # before                  | flow    | commit                     | abort
        NOTHING_BEGUN             | CLASSIC | INVALID_TRANSACTION_STATE  | same epoch
        NOTHING_BEGUN             | V2      | INVALID_TRANSACTION_STATE  | next epoch
        OPEN                      | CLASSIC | same epoch, COMMIT         | same epoch, ABORT
        OPEN                      | V2      | next epoch, COMMIT         | next epoch, ABORT
        OPEN_IN_LAST_EPOCH        | CLASSIC | same epoch, COMMIT         | same epoch, ABORT
        OPEN_IN_LAST_EPOCH        | V2      | new producer id, COMMIT    | new producer id, ABORT
        OPEN_BY_NEWER_CONNECTION  | CLASSIC | overtaken                  | overtaken
        OPEN_BY_NEWER_CONNECTION  | V2      | next epoch, COMMIT         | next epoch, ABORT
        OPEN_ON_DELETED_TOPIC     | CLASSIC | TRANSACTION_ABORTED, ABORT | same epoch, ABORT
        OPEN_ON_DELETED_TOPIC     | V2      | TRANSACTION_ABORTED, ABORT | next epoch, ABORT
        COMMITTED                 | CLASSIC | same epoch                 | INVALID_TRANSACTION_STATE
        COMMITTED                 | V2      | next epoch                 | INVALID_TRANSACTION_STATE
        ABORTED                   | CLASSIC | INVALID_TRANSACTION_STATE  | same epoch
        ABORTED                   | V2      | INVALID_TRANSACTION_STATE  | next epoch
        COMMITTED_AND_NEXT_OPEN   | CLASSIC | same epoch, COMMIT         | same epoch, ABORT
        COMMITTED_AND_NEXT_OPEN   | V2      | next epoch                 | INVALID_TRANSACTION_STATE
        TIMED_OUT                 | CLASSIC | TRANSACTION_ABORTED        | next epoch
        TIMED_OUT                 | V2      | TRANSACTION_ABORTED        | next epoch
        FENCED_WHILE_OPEN         | CLASSIC | PRODUCER_FENCED            | PRODUCER_FENCED
        FENCED_WHILE_OPEN         | V2      | PRODUCER_FENCED            | PRODUCER_FENCED
        FENCED_AFTER_COMMIT       | CLASSIC | same epoch                 | PRODUCER_FENCED
        FENCED_AFTER_COMMIT       | V2      | same epoch                 | PRODUCER_FENCED
        FENCED_AFTER_ABORT        | CLASSIC | PRODUCER_FENCED            | PRODUCER_FENCED
        FENCED_AFTER_ABORT        | V2      | PRODUCER_FENCED            | PRODUCER_FENCED
        OPEN_BY_OTHER_PRODUCER_ID | CLASSIC | UNKNOWN_TRANSACTIONAL_ID   | UNKNOWN_TRANSACTIONAL_ID
        OPEN_BY_OTHER_PRODUCER_ID | V2      | UNKNOWN_TRANSACTIONAL_ID   | UNKNOWN_TRANSACTIONAL_ID
        """)
    void aRequestToEndHasThisOutcome(Before before, TransactionProtocolVersion flow, String ofCommit, String ofAbort) {
        assertThat(outcome(before, flow, COMMIT)).as("commit").isEqualTo(ofCommit);
        assertThat(outcome(before, flow, ABORT)).as("abort").isEqualTo(ofAbort);
    }

    private static String outcome(Before before, TransactionProtocolVersion flow, Outcome asked) {
        ShardScene scene = new ShardScene();
        TransactionalProducerIdAndEpoch producer = arrange(scene, before, flow);
        scene.writeMarkers();

        long request =
                scene.sendRenewing(fresh -> new TransactionRequest.End(ID, producer, asked, flow, CONNECTION, fresh));

        String markers = scene.writeMarkers().stream()
                .map(marker -> ", " + marker.decision().outcome())
                .collect(Collectors.joining());
        return words(scene.replyTo(request), producer) + markers;
    }

    /** Returns the producer that asks. */
    private static TransactionalProducerIdAndEpoch arrange(
            ShardScene scene, Before before, TransactionProtocolVersion flow) {
        TransactionalProducerIdAndEpoch producer =
                before == Before.OPEN_IN_LAST_EPOCH ? scene.startAt(Short.MAX_VALUE - 1, 0) : scene.init();
        if (before != Before.NOTHING_BEGUN) {
            long connection = before == Before.OPEN_BY_NEWER_CONNECTION ? CONNECTION + 1 : CONNECTION;
            scene.send(new TransactionRequest.Add(ID, producer, List.of(A), connection));
        }
        switch (before) {
            case NOTHING_BEGUN, OPEN, OPEN_IN_LAST_EPOCH, OPEN_BY_NEWER_CONNECTION -> {}
            case OPEN_ON_DELETED_TOPIC ->
                scene.topics.put(
                        ((TransactionParticipant.Partition) A).id().topic(),
                        new TopicIncarnationLookup.Incarnation("orders", true, 0));
            case COMMITTED -> granted(scene.end(producer, COMMIT, flow));
            case ABORTED -> granted(scene.end(producer, ABORT, flow));
            case COMMITTED_AND_NEXT_OPEN -> {
                TransactionalProducerIdAndEpoch next = granted(scene.end(producer, COMMIT, flow));
                scene.writeMarkers();
                scene.add(next, A);
            }
            case TIMED_OUT -> scene.pass(TIMEOUT_MS + 1);
            case FENCED_WHILE_OPEN -> scene.init();
            case FENCED_AFTER_COMMIT, FENCED_AFTER_ABORT -> {
                granted(scene.end(producer, before == Before.FENCED_AFTER_COMMIT ? COMMIT : ABORT, flow));
                scene.init();
            }
            case OPEN_BY_OTHER_PRODUCER_ID -> {
                return new TransactionalProducerIdAndEpoch(producer.producerId() + 1, producer.epoch());
            }
        }
        return producer;
    }

    private static String words(TransactionReply reply, TransactionalProducerIdAndEpoch asking) {
        return switch (reply) {
            case TransactionReply.Granted(TransactionalProducerIdAndEpoch next)
            when next.equals(asking) -> "same epoch";
            case TransactionReply.Granted(TransactionalProducerIdAndEpoch next)
            when next.equals(asking.next()) -> "next epoch";
            case TransactionReply.Granted(TransactionalProducerIdAndEpoch next)
            when next.producerId() != asking.producerId() -> "new producer id";
            case TransactionReply.Refused refused -> refused.code().name();
            case TransactionReply.Overtaken overtaken -> "overtaken";
            default -> reply.toString();
        };
    }
}
