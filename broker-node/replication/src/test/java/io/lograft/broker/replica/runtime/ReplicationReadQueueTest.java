package io.lograft.broker.replica.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReplicationReadQueueTest {
    @Test
    void readsPauseUntilEarlierOnesAreSent() {
        ReplicationReadQueue queue = new ReplicationReadQueue(Runnable::run);
        int bytes = ReplicationReadQueue.UNSENT_BYTES_MAX / 2;
        List<Integer> done = new ArrayList<>();
        for (int number : List.of(1, 2, 3, 4)) {
            queue.submit(() -> {
                done.add(number);
                queue.hold(bytes);
            });
        }
        assertThat(done).containsExactly(1, 2);

        queue.release(bytes);
        assertThat(done).containsExactly(1, 2, 3);
    }
}
