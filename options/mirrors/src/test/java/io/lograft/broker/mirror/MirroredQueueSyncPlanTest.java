package io.lograft.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.mirror.SourceClusterClient.GroupState;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The queue works on "a", and writes one result to "b" for each job. */
final class MirroredQueueSyncPlanTest {
    private static final TopicPartition JOBS = new TopicPartition("a", 0);
    private static final TopicPartition RESULTS = new TopicPartition("b", 0);

    private final ModelChangeOver model = new ModelChangeOver();
    private final PartitionId jobs = new PartitionId(model.link("a").topic(), 0);
    private final MirrorOffsetBarrier barrier = new MirrorOffsetBarrier();

    @Test
    void aQueueBeginsAtTheFirstRecordUntilItsResultsAreCopied() {
        read(10, Map.of());

        assertThat(copy(9).resets(at(-1))).isEqualTo(at(0));
        assertThat(copy(9).resets(at(4))).as("an earlier copy").isEmpty();
        assertThat(copy(10).resets(at(0))).isEqualTo(at(10));
        assertThat(copy(10).resets(at(10))).isEmpty();
    }

    @Test
    void aQueueGoesBackWithItsSourceAndWithItsResults() {
        read(10, Map.of());
        assertThat(copy(10).resets(at(15))).isEqualTo(at(10));

        read(20, Map.of());
        assertThat(copy(19).starts()).isEqualTo(at(10));
        assertThat(copy(3).resets(at(10))).isEqualTo(at(0));
    }

    @Test
    void settingsThatCannotWorkHereAreNamed() {
        read(0, Map.of("share.order", "odd", "streams.x", "1", "errors.deadletterqueue.topic.name", "dead"));

        assertThat(copy(0).settings()).containsOnlyKeys("errors.deadletterqueue.topic.name");
        assertThat(copy(0).notes().toString()).contains("value of share.order", "dead-letter topic dead");
    }

    @Test
    void aQueueThatReadsOtherTopicsHereIsNotChanged() {
        MirroredQueueSyncPlan.requireOwnTopics(model.image(), ModelChangeOver.MIRROR, List.of("a", "b", "deleted"));

        assertThatThrownBy(() -> MirroredQueueSyncPlan.requireOwnTopics(model.image(), "another", List.of("a")))
                .hasMessageContaining("that this mirror does not copy");
    }

    @Test
    void theJobsThatAreFinishedBehindADelayedOneStayFinishedOnceTheirResultsAreCopied() {
        UnfinishedQueueRecords delayed =
                UnfinishedQueueRecords.of(List.of(new UnfinishedQueueRecords.Entry(3, 0, 99)), 50, 1);
        read(delayed, Map.of());

        assertThat(copy(49).resets(at(3))).isEmpty();
        assertThat(copy(50).resets(at(3))).isEqualTo(Map.of(jobs, delayed));
        assertThat(copy(50).resets(Map.of(jobs, delayed))).isEmpty();

        read(3, Map.of());
        assertThat(copy(50).resets(Map.of(jobs, delayed)))
                .as("after a reset at the source")
                .isEqualTo(at(3));
    }

    private Map<PartitionId, UnfinishedQueueRecords> at(long offset) {
        return Map.of(jobs, UnfinishedQueueRecords.allFrom(offset));
    }

    private void read(long finished, Map<String, String> settings) {
        read(UnfinishedQueueRecords.allFrom(finished), settings);
    }

    private void read(UnfinishedQueueRecords unfinished, Map<String, String> settings) {
        GroupState queue = new GroupState(
                true,
                Map.of(JOBS, new SourceClusterClient.Position(unfinished, "")),
                GroupState.Kind.QUEUE,
                settings,
                Set.of());
        barrier.add(new MirrorOffsetBarrier.Snapshot(
                0,
                new TreeMap<>(Map.of("mail", queue)),
                Map.of(),
                new TreeMap<>(Map.of(JOBS, 100L, RESULTS, unfinished.next())),
                Map.of()));
    }

    private MirroredQueueSyncPlan copy(long resultCount) {
        return MirroredQueueSyncPlan.all(model.image(), barrier, snapshot -> Map.of(JOBS, 100L, RESULTS, resultCount))
                .get("mail");
    }
}
