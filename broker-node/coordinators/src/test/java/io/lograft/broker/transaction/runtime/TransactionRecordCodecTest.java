package io.lograft.broker.transaction.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.participant.TransactionalProducerIds;
import io.lograft.broker.transaction.TransactionStateRecord;
import io.lograft.broker.transaction.TransactionalIdImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.record.TransactionMarker.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class TransactionRecordCodecTest {
    @Test
    void everyFieldGoesToTheLogAndBack() throws IOException {
        TransactionalProducerIdAndEpoch old =
                new TransactionalProducerIdAndEpoch(TransactionalProducerIds.of(3, 7), (short) 32_766);
        List<TransactionParticipant> participants = List.of(
                new TransactionParticipant.Partition(new PartitionId(new TopicId(0, 0), 0)),
                new TransactionParticipant.Group("billing"));
        TransactionalIdImage image = new TransactionalIdImage(
                new TransactionalProducerIdAndEpoch(TransactionalProducerIds.of(3, 8), (short) 0),
                Optional.of(old),
                60_000,
                1,
                Optional.of(
                        new TransactionalIdImage.Open(11, participants, new TreeMap<>(Map.of(new TopicId(0, 0), 4)))),
                List.of(
                        new TransactionalIdImage.Ended(
                                new TransactionDecision(old, old.epoch(), 8, Outcome.COMMIT),
                                9,
                                true,
                                false,
                                participants),
                        new TransactionalIdImage.Ended(
                                new TransactionDecision(old, Short.MAX_VALUE, 9, Outcome.ABORT),
                                10,
                                false,
                                true,
                                List.of())),
                12);
        for (TransactionStateRecord record : List.of(
                new TransactionStateRecord("zahlung-ä", Optional.of(image)),
                new TransactionStateRecord("gone", Optional.empty()),
                TransactionStateRecord.BARRIER)) {
            ByteString key = TransactionRecordCodec.key(record);
            assertThat(key.isEmpty()).as("a compacted topic needs keys").isFalse();
            assertThat(TransactionRecordCodec.decode(key, TransactionRecordCodec.value(record)))
                    .contains(record);
        }
    }

    @Test
    void aKindOfALaterVersionIsSkipped() throws IOException {
        assertThat(TransactionRecordCodec.decode(ByteString.copyFrom(new byte[] {0x10, 1}), Optional.empty()))
                .isEmpty();
    }
}
