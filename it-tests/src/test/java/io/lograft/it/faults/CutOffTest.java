package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.proto.v1.FetchOneRequest;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.WatchMetadataRequest;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A broker cannot tell whether the other two are dead or out of reach, so killing them cuts it off. */
@Tag("faults")
@Tag("long")
class CutOffTest {
    private static final Duration WAIT = Duration.ofMinutes(2);

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();

    @Test
    void itEndsItsStreamsAndRefusesTheSimpleApiUntilItHasAController(@TempDir Path directory) throws Exception {
        brokers.start(directory);
        ManagedChannel channel = Grpc.newChannelBuilder(brokers.address(1), InsecureChannelCredentials.create())
                .build();
        try (Socket kafka = new Socket(InetAddress.getLoopbackAddress(), brokers.grpcPort(1) + 3)) {
            kafka.setSoTimeout((int) WAIT.toMillis());
            var watch = MetadataServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(WAIT)
                    .watchMetadata(WatchMetadataRequest.getDefaultInstance());
            assertThat(watch.next().getFull()).isTrue();

            brokers.kill(List.of(2, 3));
            assertThatThrownBy(() -> watch.forEachRemaining(change -> {}))
                    .hasMessageContaining("UNAVAILABLE: this broker is cut off");
            assertThat(refusalOfAnEmptyFetch(channel)).contains("UNAVAILABLE: this broker is cut off");

            assertThat(kafka.getInputStream().read())
                    .as("the end of a Kafka connection")
                    .isEqualTo(-1);

            brokers.restart(List.of(2));
            Eventually.holds(
                    WAIT,
                    "it serves again",
                    () -> refusalOfAnEmptyFetch(channel).contains("topic is missing"));
        } finally {
            channel.shutdownNow();
        }
    }

    private static String refusalOfAnEmptyFetch(ManagedChannel channel) {
        return catchThrowable(() -> LogServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(WAIT)
                        .fetchOne(FetchOneRequest.getDefaultInstance()))
                .getMessage();
    }
}
