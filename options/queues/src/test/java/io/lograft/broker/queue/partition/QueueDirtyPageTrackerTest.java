package io.lograft.broker.queue.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.invariant.BrokenInvariantException;
import java.util.HashMap;
import org.junit.jupiter.api.Test;

/** A queue must not confirm an acknowledgement that no write has stored. */
class QueueDirtyPageTrackerTest {
    @Test
    void onlyWrittenChangesAreConfirmedAndOnlyInOrder() {
        QueueDirtyPageTracker changes = new QueueDirtyPageTracker();
        changes.settled(0);
        assertThatThrownBy(() -> changes.confirm(changes.awaited())).isInstanceOf(BrokenInvariantException.class);

        changes.confirm(changes.take(page -> new byte[1], 100, new HashMap<>()));
        assertThat(changes.isStored(changes.awaited())).isTrue();
        assertThatThrownBy(() -> changes.confirm(0)).isInstanceOf(BrokenInvariantException.class);
    }
}
