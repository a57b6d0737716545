package io.lograft.broker.api.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.group.CommittedOffset;
import io.lograft.broker.group.GroupReply;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class GroupResponseEncoderTest {
    /** The SDK, the simple API, the console and the commands all learn a group's offsets from this answer. */
    @Test
    void aNegativeOffsetIsNoPosition() {
        TopicId topic = new TopicId(1, 1);
        GroupReply reply = new GroupReply.Offsets(
                new TreeMap<>(Map.of(
                        new PartitionId(topic, 0), new CommittedOffset(-2, -1, "", 0, 0, -1),
                        new PartitionId(topic, 1), new CommittedOffset(0, -1, "", 0, 0, -1))),
                Set.of(),
                Map.of());

        assertThat(GroupResponseEncoder.offsets(reply).getOffsetsList())
                .extracting(offset -> offset.getPartition())
                .containsExactly(1);
    }

    /** The SDK reads a partition without an offset from the oldest of these times. */
    @Test
    void aMirroredOffsetCountsAsOlderThanAnyRecord() {
        TopicId topic = new TopicId(1, 1);
        GroupReply reply = new GroupReply.Offsets(
                new TreeMap<>(Map.of(
                        new PartitionId(topic, 0), new CommittedOffset(5, CommittedOffset.MIRRORED, "", 9_000, 0, -1),
                        new PartitionId(topic, 1), new CommittedOffset(5, -1, "", 9_000, 0, -1))),
                Set.of(),
                Map.of());

        assertThat(GroupResponseEncoder.offsets(reply).getOffsetsList())
                .extracting(offset -> offset.getCommittedAtMs())
                .containsExactly(1L, 9_000L);
    }
}
