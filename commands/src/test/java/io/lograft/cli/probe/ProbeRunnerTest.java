package io.lograft.cli.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.probe.ProbeRouteFinder.Found;
import io.lograft.client.ClusterProbe;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

final class ProbeRunnerTest {
    /** Serves partition 0, refuses writes to partition 1, and returns other bytes from partition 2. */
    private static final class FaultyRoute implements ClusterProbe.Route {
        private final Map<Integer, byte[]> last = new ConcurrentHashMap<>();

        @Override
        public long write(int partition, byte[] value) {
            if (partition == 1) {
                throw new LograftException(ErrorCode.TOPIC_READ_ONLY, "refused");
            }
            last.put(partition, partition == 2 ? new byte[1] : value);
            return 5;
        }

        @Override
        public byte[] read(int partition, long offset) {
            return last.get(partition);
        }
    }

    @Test
    void eachFailureHasItsPlaceAndItsCause() throws InterruptedException {
        List<Integer> leaders = List.of(4, 5, 6);
        List<Found> found =
                List.of(reached(ProbeListener.SIMPLE, 0, 5), reached(ProbeListener.KAFKA, 0, 4), kafkaDown(0, 5));

        ProbeReport report =
                new ProbeReport(leaders, ProbeRunner.measure(found, leaders), List.of(), Optional.empty(), List.of());

        assertThat(report.troubles())
                .containsExactly(
                        "probe: simple through broker 5 at host:5 to leader 5: the write failed: TOPIC_READ_ONLY: refused",
                        "probe: simple through broker 5 at host:5 to leader 6: offset 5 has another record than the one"
                                + " that was written",
                        "probe: kafka through broker 5 at host:5: down");
        assertThat(report.rows().get(1).cells()).singleElement().satisfies(cell -> {
            assertThat(cell.leaderId()).isEqualTo(4);
            assertThat(cell.readMs()).isPresent();
        });
    }

    @Test
    void aKafkaListenerIsForAnotherNetworkOnlyIfNoBrokerServesItAndAnotherIsServed() {
        List<Found> inside = List.of(kafkaDown(0, 1), kafkaDown(0, 2));

        assertThat(ProbeRouteFinder.ofOtherNetworks(
                        List.of(inside.get(0), inside.get(1), reached(ProbeListener.KAFKA, 1, 1), kafkaDown(1, 2))))
                .isEqualTo(inside);
        assertThat(ProbeRouteFinder.ofOtherNetworks(
                        List.of(reached(ProbeListener.GRPC, 0, 1), kafkaDown(0, 1), kafkaDown(1, 1))))
                .isEmpty();
    }

    @Test
    void aKafkaListenerThatAnswersWronglyIsAFailure() {
        assertThat(ProbeRouteFinder.ofOtherNetworks(List.of(
                        reached(ProbeListener.KAFKA, 0, 1),
                        kafkaFailed(1, 1, "wrong certificate", false),
                        kafkaDown(1, 2))))
                .isEmpty();
    }

    @Test
    void onlyALoopbackAddressMayLeadToAnotherListener() {
        assertThat(ProbeRouteFinder.isLoopbackOfOtherMachine("localhost:9092", ErrorCode.UNKNOWN_BROKER))
                .isTrue();
        assertThat(ProbeRouteFinder.isLoopbackOfOtherMachine("localhost:9092", ErrorCode.UNAUTHENTICATED))
                .isFalse();
        assertThat(ProbeRouteFinder.isLoopbackOfOtherMachine("host:9092", ErrorCode.UNKNOWN_BROKER))
                .isFalse();
    }

    @Test
    void anHttpListenerOnLoopbackIsProbedOnlyIfItsBrokerIsOnLoopbackToo() {
        assertThat(List.of("127.0.0.1:7405", "localhost:7405", "[::1]:7405"))
                .allMatch(rest -> isHttpAddressUnknown("host:7400", rest))
                .noneMatch(rest -> isHttpAddressUnknown("localhost:7400", rest));
        assertThat(isHttpAddressUnknown("host:7400", "host:7405")).isFalse();
    }

    private static Found reached(ProbeListener listener, int number, int brokerId) {
        return new Found(
                listener,
                number,
                brokerId,
                Optional.of("host:" + brokerId),
                Optional.of(new FaultyRoute()),
                Optional.empty(),
                false);
    }

    private static boolean isHttpAddressUnknown(String advertised, String rest) {
        FaultyRoute route = new FaultyRoute();
        return ProbeRouteFinder.isHttpAddressUnknown(
                new ClusterProbe.Entry(advertised, false, Optional.of(rest), route, route, Optional.empty()));
    }

    private static Found kafkaDown(int number, int brokerId) {
        return kafkaFailed(number, brokerId, "down", true);
    }

    private static Found kafkaFailed(int number, int brokerId, String error, boolean isUnreachable) {
        return new Found(
                ProbeListener.KAFKA,
                number,
                brokerId,
                Optional.of("host:" + brokerId),
                Optional.empty(),
                Optional.of(error),
                isUnreachable);
    }

    @Test
    void aServiceThatDoesNotAnswerFailsTheProbe() {
        List<ProbeReport.Service> services =
                List.of(ProbeRunner.ask("groups", () -> {}), ProbeRunner.ask("registry", () -> {
                    throw new LograftException(ErrorCode.INVALID_REQUEST, "status 500");
                }));

        assertThat(new ProbeReport(List.of(), List.of(), services, Optional.empty(), List.of()).troubles())
                .singleElement()
                .asString()
                .contains("registry", "status 500");
    }
}
