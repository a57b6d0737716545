package io.lograft.broker.queue.store;

import com.google.protobuf.ByteString;
import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.DeadLetterRedriveProgress;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.QueueLetterPosition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Converts positions in dead-letter partitions, and the progress of a redrive (the redelivery of a queue's dead
 * letters), to and from protobuf messages.
 */
public final class RedriveProgressCodec {
    private RedriveProgressCodec() {}

    public static QueueLetterPosition message(PartitionId letters, DeadLetterPosition position) {
        return QueueLetterPosition.newBuilder()
                .setTopicId(ByteString.copyFrom(letters.topic().toBytes()))
                .setPartition(letters.partition())
                .setLeaderEpoch(position.epoch())
                .setOffset(position.offset())
                .build();
    }

    public static DeadLetterPosition position(QueueLetterPosition message) {
        return new DeadLetterPosition(message.getLeaderEpoch(), message.getOffset());
    }

    public static PartitionId partition(QueueLetterPosition message) {
        return new PartitionId(TopicId.fromBytes(message.getTopicId().toByteArray()), message.getPartition());
    }

    /** Decodes the positions by partition, in message order. */
    public static Map<PartitionId, DeadLetterPosition> positions(List<QueueLetterPosition> messages) {
        Map<PartitionId, DeadLetterPosition> positions = new LinkedHashMap<>();
        messages.forEach(message -> positions.put(partition(message), position(message)));
        return positions;
    }

    public static QueueLetterPosition message(PartitionId letters, DeadLetterRedriveProgress progress) {
        QueueLetterPosition.Builder message = message(letters, progress.next()).toBuilder();
        progress.chosen()
                .forEach(position -> message.addChosenEpochs(position.epoch()).addChosenOffsets(position.offset()));
        return message.build();
    }

    /** Decodes the redrive progress by partition, in message order. */
    public static Map<PartitionId, DeadLetterRedriveProgress> progress(List<QueueLetterPosition> messages) {
        Map<PartitionId, DeadLetterRedriveProgress> all = new LinkedHashMap<>();
        for (QueueLetterPosition message : messages) {
            SortedSet<DeadLetterPosition> chosen = new TreeSet<>();
            for (int i = 0; i < message.getChosenOffsetsCount(); i++) {
                chosen.add(new DeadLetterPosition(message.getChosenEpochs(i), message.getChosenOffsets(i)));
            }
            all.put(partition(message), new DeadLetterRedriveProgress(position(message), chosen));
        }
        return all;
    }
}
