package io.lograft.broker.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.format.RemoteKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** More objects expire than a leader remembers, as happens while it lacks the right to delete. */
final class SweeperTest {
    private static final long DELAY_MS = 5_000;
    private static final long SWEEP_INTERVAL_MS = 86_400_000;

    private final RemoteKeys keys = new RemoteKeys("cluster/topic/0/", 0);
    private final Sweeper sweeper = new Sweeper(keys, new RemoteLimits(1024, 3, DELAY_MS, SWEEP_INTERVAL_MS), 0);

    /** Returns the keys that the sweeper deletes at this time. */
    private List<String> deleteDue(long nowMs) {
        List<String> deleted = new ArrayList<>();
        for (var due = sweeper.deletion(nowMs); due.isPresent(); due = sweeper.deletion(nowMs)) {
            List<String> batch = ((RemoteEffect.Delete) due.get()).keys();
            deleted.addAll(batch);
            sweeper.deleted(batch);
        }
        return deleted;
    }

    @Test
    void keysBeyondTheLimitAreForgottenAndFoundByAnEarlySweep() {
        List<String> expired = IntStream.range(0, Sweeper.KEYS_MAX + 500)
                .mapToObj(offset -> keys.key(RemoteKeys.OBJECT, offset, 7))
                .toList();
        List<String> forgotten = expired.subList(Sweeper.KEYS_MAX, expired.size());
        sweeper.swept(List.of(), Set.of(), 0);

        expired.forEach(key -> sweeper.discard(key, 0));

        assertThat(sweeper.isSweepDue(DELAY_MS)).isFalse();
        assertThat(deleteDue(DELAY_MS)).isEqualTo(expired.subList(0, Sweeper.KEYS_MAX));
        assertThat(sweeper.isSweepDue(DELAY_MS)).isTrue();
        sweeper.swept(forgotten, Set.of(), DELAY_MS);
        assertThat(deleteDue(2 * DELAY_MS)).isEqualTo(forgotten);
    }
}
