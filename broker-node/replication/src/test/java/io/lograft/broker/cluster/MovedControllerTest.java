package io.lograft.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.cluster.TestCluster.TestBroker;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.ratis.MetadataQuorum;
import io.lograft.model.BrokerId;
import io.lograft.testing.FreePorts;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The controller is a broker whose gRPC port is not the one that {@code metadata.voters} says. */
@Timeout(120)
@Tag("slow")
final class MovedControllerTest {
    @TempDir
    private Path dir;

    /** Has the quorum be led by a voter, which has to answer the leader first. */
    private static void makeLeader(TestCluster cluster, int id) {
        TestCluster.await("broker " + id + " leads the quorum", () -> {
            for (TestBroker broker : cluster.running()) {
                Optional<MetadataQuorum> quorum = broker.node.quorum();
                if (quorum.filter(MetadataQuorum::isController).isPresent()) {
                    return broker.id == id
                            || quorum.get()
                                    .transferTo(
                                            quorum.get()
                                                    .voters()
                                                    .of(new BrokerId(id))
                                                    .orElseThrow(),
                                            2_000)
                                    .join()
                                    .isOk();
                }
            }
            return false;
        });
    }

    @Test
    void allBrokersFindAControllerThatCameBackAtAnotherPort() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 3)) {
            cluster.startVoters();
            cluster.startObserver(4);
            cluster.awaitLive(1, 2, 3, 4);
            cluster.brokers.get(3).kill();
            cluster.startMovedVoter(3);
            cluster.awaitLive(1, 2, 3, 4);
            makeLeader(cluster, 3);
            TestCluster.await("all have their session with broker 3", () -> cluster.awaitController() == 3);
            for (TestBroker broker : cluster.running()) {
                assertThat(broker.session
                                .submit(new MetadataCommand.NoOp())
                                .get(60, TimeUnit.SECONDS)
                                .isOk())
                        .isTrue();
            }

            // Brokers that come anew have no image that could tell them the port.
            for (int id : new int[] {1, 4}) {
                cluster.brokers.get(id).kill();
            }
            cluster.startVoter(1);
            cluster.restartObserver(4);
            cluster.awaitLive(1, 2, 3, 4);
        }
    }

    @Test
    void aControllerThatNoOtherBrokerReachesHandsOver() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 3)) {
            cluster.startVoters();
            cluster.awaitLive(1, 2, 3);
            cluster.brokers.get(3).kill();
            cluster.advertisedPortOfTheNext = Optional.of(FreePorts.one());
            cluster.startMovedVoter(3);
            cluster.awaitLive(1, 2, 3);
            makeLeader(cluster, 3);
            TestCluster.await(
                    "another leads the quorum",
                    () -> cluster.running().stream()
                            .filter(broker -> broker.id != 3)
                            .anyMatch(
                                    broker -> broker.node.quorum().orElseThrow().isController()));
            TestCluster.await("all have their session with it", () -> cluster.awaitController() != 3);
            cluster.awaitLive(1, 2, 3);
        }
    }
}
