package io.lograft.broker.queue.store;

import com.google.protobuf.ByteString;
import io.lograft.broker.queue.LetterPlace;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.QueueLetterPosition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Places in partitions of dead letters, to and from their messages. */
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

    /** In the order of the messages. */
    public static Map<PartitionId, LetterPlace> places(List<QueueLetterPosition> messages) {
        Map<PartitionId, LetterPlace> places = new LinkedHashMap<>();
        messages.forEach(message -> places.put(partition(message), place(message)));
        return places;
    }
}
