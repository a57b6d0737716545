package io.lograft.broker.remote.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Each object has ten offsets. */
final class UpcomingEntryCacheTest {
    private static final long CACHE_BYTES = 2 << 20;
    private static final List<RemoteObject> OBJECTS = LongStream.range(0, 1_000)
            .mapToObj(at -> new RemoteObject(at + ".log", 10 * at, 10 * at + 10, 1, 1, 1, 0, 0))
            .toList();

    private long nowMs;
    private final UpcomingEntryCache cache = new UpcomingEntryCache(CACHE_BYTES, () -> nowMs);

    private static RemoteChunkCache.Position at(int partition, long offset) {
        return new RemoteChunkCache.Position(new PartitionId(new TopicId(1, 1), partition), 0, offset);
    }

    @Test
    void newReadersEvictNoOthersAndStayWithinTheLimit() {
        cache.keep(at(0, 0), "m", OBJECTS);
        List<RemoteObject> kept = cache.from(at(0, 0), "m");

        for (int partition = 1; partition < 1_000; partition++) {
            cache.keep(at(partition, 0), "m", OBJECTS);
        }

        assertThat(cache.from(at(0, 0), "m")).hasSizeGreaterThan(128).isEqualTo(kept);
        assertThat(cache.usedBytes()).isLessThanOrEqualTo(CACHE_BYTES);
    }

    @Test
    void aReaderFurtherOnLeavesTheEntriesBeforeIt() {
        cache.keep(at(0, 0), "m", OBJECTS);

        cache.passed(at(0, 509), "m");

        assertThat(cache.from(at(0, 0), "m")).isEqualTo(OBJECTS.subList(0, 50));
        assertThat(cache.from(at(0, 510), "m")).startsWith(OBJECTS.get(51));
    }

    @Test
    void theEntriesOfAReaderThatIsAwayAreDropped() {
        cache.keep(at(0, 0), "m", OBJECTS);
        cache.keep(at(1, 0), "m", OBJECTS);
        nowMs += UpcomingEntryCache.IDLE_MS;
        cache.passed(at(1, 5), "m");

        cache.tick();

        assertThat(cache.from(at(0, 0), "m")).isEmpty();
        assertThat(cache.from(at(1, 6), "m")).startsWith(OBJECTS.getFirst());
        nowMs += UpcomingEntryCache.IDLE_MS;
        cache.tick();
        assertThat(cache.usedBytes()).isZero();
    }
}
