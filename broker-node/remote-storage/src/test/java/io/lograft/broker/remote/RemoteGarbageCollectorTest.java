package io.lograft.broker.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.format.RemoteObjectKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** More objects expire than a leader remembers, as happens while it lacks the right to delete. */
final class RemoteGarbageCollectorTest {
    private static final long DELAY_MS = 5_000;
    private static final long SWEEP_INTERVAL_MS = 86_400_000;

    private final RemoteObjectKeys keys = new RemoteObjectKeys("cluster/topic/0/", 0);
    private final RemoteGarbageCollector collector =
            new RemoteGarbageCollector(keys, new RemoteLogLimits(1024, 3, DELAY_MS, SWEEP_INTERVAL_MS), 0);

    /** Returns the keys that the sweeper deletes at this time. */
    private List<String> deleteDue(long nowMs) {
        List<String> deleted = new ArrayList<>();
        for (var due = collector.deletion(nowMs); due.isPresent(); due = collector.deletion(nowMs)) {
            List<String> batch = ((RemoteLogEffect.Delete) due.get()).keys();
            deleted.addAll(batch);
            collector.deleted(batch);
        }
        return deleted;
    }

    @Test
    void keysBeyondTheLimitAreForgottenAndFoundByAnEarlySweep() {
        List<String> expired = IntStream.range(0, RemoteGarbageCollector.KEYS_MAX + 500)
                .mapToObj(offset -> keys.key(RemoteObjectKeys.OBJECT, offset, 7))
                .toList();
        List<String> forgotten = expired.subList(RemoteGarbageCollector.KEYS_MAX, expired.size());
        collector.swept(List.of(), Set.of(), 0);

        expired.forEach(key -> collector.discard(key, 0));

        assertThat(collector.isSweepDue(DELAY_MS)).isFalse();
        assertThat(deleteDue(DELAY_MS)).isEqualTo(expired.subList(0, RemoteGarbageCollector.KEYS_MAX));
        assertThat(collector.isSweepDue(DELAY_MS)).isTrue();
        collector.swept(forgotten, Set.of(), DELAY_MS);
        assertThat(deleteDue(2 * DELAY_MS)).isEqualTo(forgotten);
    }
}
