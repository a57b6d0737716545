package io.lograft.broker.queue.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.proto.v1.QueuePartitionReport;
import io.lograft.proto.v1.QueuePeerHoldup;
import io.lograft.proto.v1.QueuePeerStatus;
import org.junit.jupiter.api.Test;

/** A leader's answer to an admin command, in a cluster that has brokers of 0.8.0. */
final class LegacyQueueAnswersTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");
    private static final UnfinishedQueueRecords UNFINISHED = UnfinishedQueueRecords.allFrom(1);

    private static final AskAboutQueueResponse OLD = AskAboutQueueResponse.newBuilder()
            .setStatus(QueuePeerStatus.newBuilder()
                    .setStartOffset(1)
                    .setEndOffset(2)
                    .setReady(3)
                    .setLeased(4)
                    .setWaiting(5)
                    .setDelayed(6)
                    .setBehind(7)
                    .setDying(8)
                    .setDead(9)
                    .setExpired(10)
                    .setOldestAgeMs(11)
                    .setUnreadableDelays(12)
                    .setObstacle("full")
                    .setHasOwnProgress(true))
            .addHoldups(QueuePeerHoldup.newBuilder()
                    .setOffset(1)
                    .setKey(KEY)
                    .setCause("LEASED")
                    .setAttempts(2)
                    .setMember("worker")
                    .setSinceMs(3)
                    .setUntilMs(4)
                    .setBehind(5)
                    .setReason("failed"))
            .addHoldups(QueuePeerHoldup.newBuilder().setKey(ByteString.EMPTY))
            .addHoldups(QueuePeerHoldup.getDefaultInstance())
            .setChangedCount(13)
            .setUnfinished(ByteString.copyFrom(UNFINISHED.encode()))
            .build();

    private static final QueuePartitionReport REPORT = QueuePartitionReport.newBuilder()
            .setStartOffset(1)
            .setEndOffset(2)
            .setReady(3)
            .setLeased(4)
            .setWaiting(5)
            .setDelayed(6)
            .setBehind(7)
            .setDying(8)
            .setDead(9)
            .setExpired(10)
            .setOldestAgeMs(11)
            .setUnreadableDelays(12)
            .setObstacle("full")
            .addHoldups(QueuePartitionReport.Unfinished.newBuilder()
                    .setOffset(1)
                    .setKey(KEY)
                    .setCause("LEASED")
                    .setAttempts(2)
                    .setMember("worker")
                    .setSinceMs(3)
                    .setUntilMs(4)
                    .setBehind(5)
                    .setReason("failed"))
            .addHoldups(QueuePartitionReport.Unfinished.newBuilder().setKey(ByteString.EMPTY))
            .addHoldups(QueuePartitionReport.Unfinished.getDefaultInstance())
            .setChangedCount(13)
            .build();

    @Test
    void theAnswerOfAnOldLeaderIsReadWhole() {
        QueueAdminResult result = QueuePeerMessageCodec.report(OLD);

        assertThat(result.status()).isEqualTo(REPORT);
        assertThat(result.hasOwnProgress()).isTrue();
    }

    @Test
    void anOldBrokerFindsAllItsFieldsInTheAnswerOfANewLeader() {
        AskAboutQueueResponse answer =
                QueuePeerMessageCodec.message(new QueueAdminResult(ErrorCode.NONE, "", REPORT, true, UNFINISHED));

        assertThat(answer)
                .isEqualTo(OLD.toBuilder()
                        .setReport(REPORT)
                        .setHasOwnProgress(true)
                        .build());
    }
}
