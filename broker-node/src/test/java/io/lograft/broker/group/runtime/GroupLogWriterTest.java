package io.lograft.broker.group.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.group.CommittedOffset;
import io.lograft.broker.group.GroupRecord;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How records are divided into batches. Nothing is sent, so the writer needs no partition. */
final class GroupLogWriterTest {
    private static final String LONG = "x".repeat(10_000);

    private final EventLoop loop = new EventLoop("group", Clock.SYSTEM, 1, failure -> {});
    private final GroupLogWriter writer =
            new GroupLogWriter(null, GroupLoop.of(loop, () -> true), () -> {}, (code, why) -> {}, (code, why) -> {});

    @AfterEach
    void stop() {
        loop.close();
    }

    @Test
    void aChangeOfMembersIsOneBatchHoweverLargeItIs() {
        writer.append(offsets(20));
        writer.append(IntStream.range(0, 100)
                .<GroupRecord>mapToObj(member -> new GroupRecord.ConsumerMember("g", LONG + member, Optional.empty()))
                .toList());

        assertThat(writer.lastBatch()).isEqualTo(2);
    }

    @Test
    void offsetsAreSpreadOverBatches() {
        writer.append(offsets(100));

        assertThat(writer.lastBatch()).isEqualTo(4);
    }

    private static List<GroupRecord> offsets(int count) {
        return IntStream.range(0, count)
                .<GroupRecord>mapToObj(partition -> new GroupRecord.Offset(
                        "g",
                        new PartitionId(new TopicId(1, 1), partition),
                        Optional.of(new CommittedOffset(1, 1, LONG, 1))))
                .toList();
    }
}
