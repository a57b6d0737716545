package io.lograft.broker.host.scrub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.host.scrub.ScrubProgress.Point;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Queue;
import java.util.Spliterator;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The order and the interval of the scrub's steps. */
final class ScrubTest {
    private static final PartitionId FIRST = new PartitionId(new TopicId(1, 1), 0);
    private static final PartitionId SECOND = new PartitionId(new TopicId(1, 1), 1);
    private static final long INTERVAL_MS = 1_000_000;

    private final Queue<Scrub.Step> results = new ArrayDeque<>();
    private final List<Point> verified = new ArrayList<>();
    private NavigableSet<PartitionId> replicas = new TreeSet<>(List.of(FIRST));
    private ScrubProgress recorded = ScrubProgress.NONE;
    private long readyAtMs;
    private long nowMs;

    /** A rest takes a millisecond. The broker is killed when a step has no prepared result. */
    private final Scrub.Directory directory = new Scrub.Directory() {
        @Override
        public NavigableSet<PartitionId> replicas() {
            return replicas;
        }

        @Override
        public boolean isReady() {
            return nowMs >= readyAtMs;
        }

        @Override
        public Scrub.Step verify(Point point) {
            verified.add(point);
            return results.remove();
        }

        @Override
        public void record(ScrubProgress progress) {
            recorded = progress;
        }

        @Override
        public void pauseAfter(int sizeBytes) {}

        @Override
        public void rest() {
            nowMs++;
        }

        @Override
        public long wallMs() {
            return nowMs;
        }
    };

    private Scrub scrub = new Scrub(directory, INTERVAL_MS, ScrubProgress.NONE);

    @Test
    void aPassDoesNotChaseAGrowingLogAndTheNextWaitsForItsInterval() {
        assertThat(scrub(step(5, 10), step(10, 50))).containsExactly(new Point(FIRST, 0), new Point(FIRST, 5));
        assertThat(scrub()).isEmpty();
        restart(recorded.lines());
        assertThat(scrub()).isEmpty();
        nowMs += INTERVAL_MS;
        assertThat(scrub(step(50, 50))).containsExactly(new Point(FIRST, 0));
    }

    @Test
    void aPassSkipsAStoppedReplicaAndContinuesAfterARestart() {
        replicas = new TreeSet<>(List.of(FIRST, SECOND));
        assertThatThrownBy(() -> scrub(Scrub.Step.skipped(new Point(FIRST, 0)), step(3, 10)))
                .isInstanceOf(NoSuchElementException.class);
        assertThat(verified).startsWith(new Point(FIRST, 0), new Point(SECOND, 0));
        restart(recorded.lines());
        assertThat(scrub(step(10, 10))).containsExactly(new Point(SECOND, 3));
    }

    @Test
    void aPassDoesNotSearchAllReplicasForTheNextOne() {
        int count = 1_000;
        AtomicInteger comparisons = new AtomicInteger();
        replicas =
                new TreeSet<>((one, other) -> {
                    comparisons.incrementAndGet();
                    return one.compareTo(other);
                }) {
                    @Override
                    public Spliterator<PartitionId> spliterator() {
                        comparisons.addAndGet(size());
                        return super.spliterator();
                    }
                };
        IntStream.range(0, count).forEach(number -> replicas.add(new PartitionId(FIRST.topic(), number)));
        comparisons.set(0);

        List<Point> points =
                scrub(Stream.generate(() -> step(1, 1)).limit(count).toArray(Scrub.Step[]::new));

        assertThat(points).extracting(Point::id).containsExactlyElementsOf(List.copyOf(replicas));
        assertThat(comparisons).hasValueLessThan(30 * count);
    }

    @Test
    void theFirstPassWaitsUntilTheDirectoryIsReady() {
        readyAtMs = 7;
        assertThat(scrub(step(1, 1))).hasSize(1);
        assertThat(recorded.beganMs()).isEqualTo(7);
    }

    @Test
    void damageThatAReleasedVersionHasRecordedStartsANewPass() {
        restart(List.of("1", "1", "repair " + FIRST.topic() + " 0 7 8"));
        assertThat(scrub(step(9, 9))).containsExactly(new Point(FIRST, 0));
    }

    @Test
    void aStepWithoutAResultIsRepeated() {
        Point second = new Point(FIRST, 5);
        assertThat(scrub(step(5, 10), Scrub.Step.repeated(second), step(10, 10)))
                .containsExactly(new Point(FIRST, 0), second, second);
        assertThat(scrub()).isEmpty();
    }

    @Test
    void aDirectoryWithoutReplicasEndsItsPassAtOnce() {
        replicas = new TreeSet<>(List.of());
        assertThat(scrub()).isEmpty();
        scrub();
        assertThat(recorded).isEqualTo(new ScrubProgress(1, 1, Optional.empty()));
    }

    private static Scrub.Step step(long nextOffset, long logEndOffset) {
        return new Scrub.Step(nextOffset, logEndOffset, 1);
    }

    /** Returns the points at which the scrub has taken its steps. */
    private List<Point> scrub(Scrub.Step... prepared) {
        verified.clear();
        results.addAll(List.of(prepared));
        scrub.restAndScrub();
        return verified;
    }

    private void restart(List<String> stored) {
        scrub = new Scrub(directory, INTERVAL_MS, ScrubProgress.parse(stored).orElseThrow());
    }

    @Test
    void aPassIsOverdueOnlyForTheTimeInWhichItCouldRun() {
        ScrubConfig hourly = new ScrubConfig(1 << 20, 3_600_000);
        ScrubProgress begun = new ScrubProgress(1_000, 0, Optional.empty());

        assertThat(hourly.overdueMs(begun, 3_606_000, 86_400_000)).isEqualTo(5_000);
        assertThat(hourly.overdueMs(begun, 86_400_000, 60_000))
                .as("after a long stop")
                .isZero();
        assertThat(ScrubConfig.OFF.overdueMs(begun, 86_400_000, 86_400_000)).isZero();
    }
}
