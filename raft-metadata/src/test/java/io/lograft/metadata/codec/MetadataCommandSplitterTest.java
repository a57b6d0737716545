package io.lograft.metadata.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryAssignment;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class MetadataCommandSplitterTest {
    private static final DirectoryId DIRECTORY = new DirectoryId(new UUID(1, 2));

    private static MetadataCommand assign(List<DirectoryAssignment> assignments) {
        return new MetadataCommand.AssignDirectories(new BrokerRef(new BrokerId(1), 7), assignments);
    }

    private static List<DirectoryAssignment> assignments(int count) {
        return IntStream.range(0, count)
                .mapToObj(i ->
                        new DirectoryAssignment(new PartitionId(new TopicId(77, i / 1_000), i % 1_000), DIRECTORY))
                .toList();
    }

    @Test
    void aSmallCommandIsNotSplit() {
        assertThat(MetadataCommandSplitter.of(assignments(100), MetadataCommandSplitterTest::assign))
                .containsExactly(assignments(100));
        assertThat(MetadataCommandSplitter.of(assignments(1), MetadataCommandSplitterTest::assign))
                .hasSize(1);
    }

    /** As many replicas as a broker may have. */
    @Test
    @Tag("slow")
    void anOversizedCommandIsSplitInOrder() {
        List<DirectoryAssignment> all = assignments(80_000);
        List<List<DirectoryAssignment>> parts = MetadataCommandSplitter.of(all, MetadataCommandSplitterTest::assign);
        assertThat(parts.stream().flatMap(List::stream)).containsExactlyElementsOf(all);
        assertThat(parts)
                .hasSizeBetween(8, 40)
                .allSatisfy(part -> assertThat(MetadataCommandCodec.toBytes(assign(part)))
                        .hasSizeLessThanOrEqualTo(MetadataCommandSplitter.BYTES_MAX));
    }
}
