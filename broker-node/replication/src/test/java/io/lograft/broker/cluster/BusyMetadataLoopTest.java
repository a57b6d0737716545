package io.lograft.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One task of the metadata loop may take longer than a session's timeout, as when it creates many replicas. */
@Tag("slow")
class BusyMetadataLoopTest {
    @TempDir
    Path dir;

    /** The broker that is stuck serves as the clock. Once it is fenced, the busy one has worked for a whole timeout. */
    @Test
    void aBrokerThatWorksKeepsItsSessionAndOneThatIsStuckLosesIt() throws Exception {
        CompletableFuture<Void> workIsDone = new CompletableFuture<>();
        CompletableFuture<Void> stuckIsFree = new CompletableFuture<>();
        try (TestCluster cluster = TestCluster.withSessionTimeout(dir, 1, 5_000)) {
            TestCluster.TestBroker controller = cluster.startVoter(1);
            TestCluster.TestBroker busy = cluster.startObserver(2);
            TestCluster.TestBroker stuck = cluster.startObserver(3);
            cluster.awaitLive(1, 2, 3);
            busy.events.clear();
            try {
                busy.loop.execute(() -> {
                    stuck.loop.execute(stuckIsFree::join);
                    TestCluster.await("the work is done", () -> {
                        busy.loop.checkIn();
                        return workIsDone.isDone();
                    });
                });

                TestCluster.await("the stuck broker is fenced", () -> controller.sees(3, false));
                stuckIsFree.complete(null);
                TestCluster.await("the stuck broker is back", () -> controller.sees(3, true));

                assertThat(controller.sees(2, true)).isTrue();
            } finally {
                stuckIsFree.complete(null);
                workIsDone.complete(null);
            }
            TestCluster.await(
                    "the busy broker has caught up",
                    () -> busy.image().index() >= controller.image().index());
            assertThat(busy.events).isEmpty();
            assertThat(busy.fatal).isEmpty();
        }
    }
}
