package io.lograft.broker.app.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BrokerLifecycleTest {
    private final BrokerLifecycle lifecycle = new BrokerLifecycle();
    private final List<String> done = new ArrayList<>();

    @Test
    void componentsStopByStageAndThenInReverse() {
        stopping(StopStage.RESOURCES, "network");
        stopping(StopStage.FRONTS, "console");
        stopping(StopStage.RESOURCES, "threads");
        stopping(StopStage.FRONTS, "kafka");

        lifecycle.stop();

        assertThat(done).containsExactly("kafka", "console", "threads", "network");
    }

    @Test
    void aStageThatHasStoppedIsNotRepeated() {
        stopping(StopStage.BEFORE_DRAIN, "mirrors");
        stopping(StopStage.BEFORE_LOGS_CLOSE, "compaction");

        lifecycle.stopThrough(StopStage.BEFORE_DRAIN);
        assertThat(done).containsExactly("mirrors");
        lifecycle.stop();
        assertThat(done).containsExactly("mirrors", "compaction");
    }

    @Test
    void aFailedStartSkipsTheLaterStepsAndStopsEverything() {
        IOException taken = new IOException("the port is taken");
        lifecycle.onStart(() -> done.add("first start"));
        lifecycle.onStart(() -> {
            throw taken;
        });
        lifecycle.onStart(() -> done.add("last start"));
        stopping(StopStage.RESOURCES, "threads");

        assertThatThrownBy(lifecycle::start).isSameAs(taken);
        assertThat(done).containsExactly("first start", "threads");
    }

    private void stopping(StopStage stage, String name) {
        lifecycle.onStop(stage, () -> done.add(name));
    }
}
