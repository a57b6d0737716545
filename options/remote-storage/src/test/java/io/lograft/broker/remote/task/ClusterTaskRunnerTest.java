package io.lograft.broker.remote.task;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.ManualClock;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.remote.task.ClusterTask.RunResult;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Backoff;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The runner of broker 2, which is the task owner while broker 1 is fenced. */
final class ClusterTaskRunnerTest {
    private final FuzzedMetadata metadata = new FuzzedMetadata();
    private final ManualClock clock = new ManualClock(new AtomicLong());
    private final EventLoop loop = EventLoop.withoutThread("tasks", clock, () -> {});
    private final ClusterTaskRunner runner =
            new ClusterTaskRunner(FuzzedMetadata.OTHER, metadata::image, loop, BrokerMetrics.NONE);
    private final RecordingTask task = new RecordingTask();

    @BeforeEach
    void start() {
        runner.start(task);
    }

    @Test
    void everyBrokerObservesButOnlyTheOwnerRuns() {
        passSeconds(2);
        becomeOwner();
        passSeconds(2);
        loseOwnership();
        passSeconds(2);

        assertThat(task.calls).containsExactly("elected", "run 3", "run 4", "resigned");
        assertThat(task.observedCount).isEqualTo(6);
    }

    @Test
    void aDisabledTaskIsResigned() {
        becomeOwner();
        passSeconds(1);
        task.isEnabled = false;
        passSeconds(3);

        assertThat(task.calls).containsExactly("elected", "run 1", "resigned");
    }

    @Test
    void failuresBackOffUpToTheLimitAndASuccessWaitsForTheInterval() {
        becomeOwner();
        task.result = CompletableFuture.failedFuture(new IllegalStateException("the store is down"));
        passSeconds(8);
        assertThat(runner.lagMs(task)).isEqualTo(7_000);

        task.result = completedFuture(RunResult.DONE);
        passSeconds(4);
        assertThat(runner.lagMs(task)).isZero();

        task.result = completedFuture(RunResult.UNFINISHED);
        passSeconds(12);
        assertThat(task.calls).containsExactly("elected", "run 1", "run 3", "run 7", "run 11", "run 21", "run 23");
    }

    @Test
    void runsDoNotOverlapAcrossAnElection() {
        becomeOwner();
        task.result = new CompletableFuture<>();
        passSeconds(3);
        assertThat(runner.lagMs(task)).isEqualTo(2_000);

        loseOwnership();
        passSeconds(1);
        assertThat(runner.lagMs(task)).isZero();

        becomeOwner();
        passSeconds(2);
        assertThat(runner.lagMs(task)).isEqualTo(1_000);

        task.result.complete(RunResult.IDLE);
        passSeconds(1);
        assertThat(task.calls).containsExactly("elected", "run 1", "resigned", "elected", "run 7");
    }

    private void becomeOwner() {
        metadata.submit(new MetadataCommand.FenceBrokers(List.of(firstBroker())));
    }

    private void loseOwnership() {
        metadata.submit(new MetadataCommand.UnfenceBroker(firstBroker(), List.of()));
    }

    private BrokerRef firstBroker() {
        return metadata.image().broker(FuzzedMetadata.SELF).orElseThrow().ref();
    }

    private void passSeconds(int count) {
        for (int i = 0; i < count; i++) {
            clock.timeMs().addAndGet(1_000);
            loop.runBatch();
        }
    }

    private final class RecordingTask implements ClusterTask {
        final List<String> calls = new ArrayList<>();
        CompletableFuture<RunResult> result = completedFuture(RunResult.IDLE);
        boolean isEnabled = true;
        int observedCount;

        @Override
        public String name() {
            return "recording";
        }

        @Override
        public Schedule schedule() {
            return new Schedule(1_000, 10_000, new Backoff(2_000, 4_000));
        }

        @Override
        public void observe(ClusterImage image) {
            observedCount++;
        }

        @Override
        public boolean isEnabled(ClusterImage image) {
            return isEnabled;
        }

        @Override
        public void onElected(ClusterImage image) {
            calls.add("elected");
        }

        @Override
        public void onResigned() {
            calls.add("resigned");
        }

        @Override
        public CompletableFuture<RunResult> run(ClusterImage image) {
            calls.add("run " + clock.nowMs() / 1_000);
            return result;
        }
    }
}
