package io.lograft.broker.queue.store;

import com.google.protobuf.ByteString;
import io.lograft.broker.queue.LetterPlace;
import io.lograft.broker.queue.LetterProgress;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.QueueLetterPosition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/** Converts positions in dead-letter partitions, and redrive progress, to and from protobuf messages. */
public final class LetterPositions {
    private LetterPositions() {}

    public static QueueLetterPosition message(PartitionId letters, LetterPlace place) {
        return QueueLetterPosition.newBuilder()
                .setTopicId(ByteString.copyFrom(letters.topic().toBytes()))
                .setPartition(letters.partition())
                .setLeaderEpoch(place.epoch())
                .setOffset(place.offset())
                .build();
    }

    public static LetterPlace place(QueueLetterPosition message) {
        return new LetterPlace(message.getLeaderEpoch(), message.getOffset());
    }

    public static PartitionId partition(QueueLetterPosition message) {
        return new PartitionId(TopicId.fromBytes(message.getTopicId().toByteArray()), message.getPartition());
    }

    /** Decodes the positions by partition, in message order. */
    public static Map<PartitionId, LetterPlace> places(List<QueueLetterPosition> messages) {
        Map<PartitionId, LetterPlace> places = new LinkedHashMap<>();
        messages.forEach(message -> places.put(partition(message), place(message)));
        return places;
    }

    public static QueueLetterPosition message(PartitionId letters, LetterProgress progress) {
        QueueLetterPosition.Builder message = message(letters, progress.next()).toBuilder();
        progress.chosen()
                .forEach(place -> message.addChosenEpochs(place.epoch()).addChosenOffsets(place.offset()));
        return message.build();
    }

    /** Decodes the redrive progress by partition, in message order. */
    public static Map<PartitionId, LetterProgress> progress(List<QueueLetterPosition> messages) {
        Map<PartitionId, LetterProgress> all = new LinkedHashMap<>();
        for (QueueLetterPosition message : messages) {
            SortedSet<LetterPlace> chosen = new TreeSet<>();
            for (int i = 0; i < message.getChosenOffsetsCount(); i++) {
                chosen.add(new LetterPlace(message.getChosenEpochs(i), message.getChosenOffsets(i)));
            }
            all.put(partition(message), new LetterProgress(place(message), chosen));
        }
        return all;
    }
}
