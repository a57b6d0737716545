package io.lograft.broker.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.format.RemoteObjectKeys;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a leader deletes by itself, and what it leaves to a sweep. */
final class RemoteGarbageCollectorTest {
    private static final long DELAY_MS = 5_000;
    private static final RemoteLogLimits LIMITS = new RemoteLogLimits(1024, 3, DELAY_MS, 86_400_000, 4);

    private final RemoteObjectKeys keys = new RemoteObjectKeys("cluster/topic/0/", 0);
    private final RemoteSweepSchedule sweeps = new RemoteSweepSchedule(keys, LIMITS, 3_600_000, 0);
    private final RemoteGarbageCollector collector = new RemoteGarbageCollector(keys, LIMITS, sweeps);

    /** That happens while a leader lacks the right to delete. */
    @Test
    void keysBeyondTheLimitAreLeftToASweepOfTheirRange() {
        int limit = RemoteGarbageCollector.KEYS_MAX;
        List<String> expired = IntStream.range(0, limit + 500)
                .mapToObj(at -> keys.key(RemoteObjectKeys.OBJECT, 10L * at, 7))
                .toList();

        expired.forEach(key -> collector.discard(key, 0));

        assertThat(sweeps.next(0)).isEmpty();
        assertThat(sweeps.isDelayed(10L * limit)).isTrue();
        assertThat(collector.deletion(DELAY_MS)).contains(new RemoteLogEffect.Delete(expired.subList(0, limit)));
        RemoteSweepCursor sweep = sweeps.next(DELAY_MS).orElseThrow();
        assertThat(IntStream.range(0, limit + 600).filter(at -> sweep.covers(10L * at)))
                .isEqualTo(IntStream.range(limit, limit + 500).boxed().toList());
        assertThat(sweeps.isDelayed(10L * limit)).isFalse();
    }

    @Test
    void aKeyThatIsBeingWrittenIsKeptUntilItsChangeIsGivenUp() {
        String key = collector.reserve(keys.key(RemoteObjectKeys.OBJECT, 5, 7));

        assertThat(collector.tracks(key + ".part")).isTrue();
        assertThat(collector.deletion(DELAY_MS)).isEmpty();
        collector.discardUncommitted(DELAY_MS);
        assertThat(collector.deletion(2 * DELAY_MS)).contains(new RemoteLogEffect.Delete(List.of(key)));
    }

    @Test
    void aPointerFromOutsideMayReferenceAnyKey() {
        collector.reserve(keys.key(RemoteObjectKeys.OBJECT, 5, 7));
        collector.discard(keys.key(RemoteObjectKeys.OBJECT, 1, 7), 0);

        collector.forget();
        collector.discardUncommitted(0);

        assertThat(collector.deletion(DELAY_MS)).isEmpty();
    }
}
