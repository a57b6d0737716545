package io.lograft.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.TopicPartition;
import io.lograft.record.Compression;
import io.lograft.record.TransactionMarker;
import io.lograft.testing.Growth;
import io.lograft.testing.ReachableObjects;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What the cores of a mirror keep after a long time of copying. */
final class MirrorGrowthTest {
    @Test
    void copiedRecordsTransactionsAndLeadersLeaveNothing() {
        ModelSource source = new ModelSource(0);
        ModelCopy copy = new ModelCopy(source);

        Growth.assertNone(
                10,
                step -> {
                    source.write(3, Compression.NONE);
                    source.writeInTransaction(2);
                    source.endTransaction(TransactionMarker.Outcome.ABORT);
                    source.electLeader();
                    source.write(1, Compression.NONE);
                    copy.settle();
                    assertThat(copy.end()).isEqualTo(source.end());
                },
                () -> Map.of("objects", ReachableObjects.count(copy.core())));
    }

    @Test
    void theSourcesFormerGroupsTopicsAndBrokersLeaveNothing() {
        MirrorOffsetCommitPolicy policy = new MirrorOffsetCommitPolicy(Duration.ofDays(7));
        MirrorOffsetBarrier barrier = new MirrorOffsetBarrier();
        MirrorFetchSizer fetches = new MirrorFetchSizer();

        Growth.assertNone(
                10,
                step -> {
                    TopicPartition partition = new TopicPartition("topic-" + step, 0);
                    Map<TopicPartition, Long> ends = Map.of(partition, 9L);
                    Map<TopicPartition, SourceClusterClient.Position> offsets =
                            Map.of(partition, SourceClusterClient.Position.atOffset(5, ""));
                    barrier.add(new MirrorOffsetBarrier.Snapshot(
                            step, new TreeMap<>(), Map.of(), new TreeMap<>(ends), Map.of()));
                    assertThat(barrier.reached(snapshot -> Map.of())).isEmpty();
                    Set<String> groups = Set.of("lasting", "guest-" + step);
                    groups.forEach(group -> policy.done(group, policy.due(group, offsets, ends, step), step));
                    policy.retain(groups);
                    assertThat(fetches.idle(Set.of(step))).containsExactly(step);
                },
                () -> Map.of(
                        "offsets", ReachableObjects.count(policy),
                        "barrier", ReachableObjects.count(barrier),
                        "fetches", ReachableObjects.count(fetches)));
    }
}
