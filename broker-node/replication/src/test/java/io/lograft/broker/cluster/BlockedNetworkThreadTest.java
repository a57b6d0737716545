package io.lograft.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.image.BrokerImage;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Network threads write the logs, so a disk that hangs blocks them. That must not cost any broker its session. */
@Tag("slow")
class BlockedNetworkThreadTest {
    @TempDir
    Path dir;

    @Test
    void aControllerWithABlockedNetworkThreadFencesNoBrokerAndHandsOver() throws Exception {
        CompletableFuture<Void> diskIsBack = new CompletableFuture<>();
        try (TestCluster cluster = TestCluster.withSessionTimeout(dir, 3, 3_000)) {
            cluster.startVoters();
            cluster.awaitLive(1, 2, 3);
            TestCluster.TestBroker blocked = cluster.brokers.get(cluster.awaitController());
            var quorum = blocked.node.quorum().orElseThrow();
            try {
                blocked.transport.threads().getFirst().execute(diskIsBack::join);
                TestCluster.await("it is not the controller any more", () -> !quorum.isController());
                assertThat(quorum.image().brokers().values()).hasSize(3).noneMatch(BrokerImage::fenced);

                TestCluster.await(
                        "its own heartbeats reach the next controller",
                        () -> blocked.session
                                .controller()
                                .filter(controller -> controller.value() != blocked.id)
                                .isPresent());
            } finally {
                diskIsBack.complete(null);
            }
            cluster.awaitLive(1, 2, 3);
        }
    }
}
