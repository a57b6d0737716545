package io.lograft.cli.probe;

import io.lograft.cli.kafka.KafkaProbeRoute;
import io.lograft.client.ClusterProbe;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Connects to the listeners of all brokers, and decides which of them must work from this machine. */
final class ProbeRouteFinder implements AutoCloseable {
    private static final Pattern LOOPBACK =
            Pattern.compile("(?i)(localhost|127\\.[0-9.]+|\\[(::|0:0:0:0:0:0:0:)1]):[0-9]+");

    /** {@code httpAddresses} has the addresses that the user gave, by broker id. */
    record Settings(Set<ProbeListener> listeners, Map<Integer, String> httpAddresses, Optional<Path> security) {}

    /**
     * The outcome of connecting to one listener of one broker. It has either a route or an error.
     *
     * @param number counts a broker's listeners for Kafka's clients; 0 for the others
     * @param isUnreachable true if the address does not lead to this Kafka listener from this machine
     */
    record Found(
            ProbeListener listener,
            int number,
            int brokerId,
            Optional<String> address,
            Optional<ClusterProbe.Route> route,
            Optional<String> error,
            boolean isUnreachable) {}

    private final ClusterProbe probe;
    private final Settings settings;
    private final HttpProbeRoute.Login httpLogin;
    private final Queue<KafkaProbeRoute> kafkaConnections = new ConcurrentLinkedQueue<>();
    private final SortedMap<Integer, HttpProbeRoute> registries = new ConcurrentSkipListMap<>();
    private final Queue<String> notes = new ConcurrentLinkedQueue<>();

    ProbeRouteFinder(ClusterProbe probe, Settings settings) throws IOException {
        this.probe = probe;
        this.settings = settings;
        this.httpLogin = HttpProbeRoute.Login.of(settings.security());
    }

    /** Returns the rows of the matrix, in their order. */
    List<Found> find() throws InterruptedException {
        List<Supplier<List<Found>>> attempts = new ArrayList<>();
        for (ClusterProbe.Broker broker : probe.brokers()) {
            attempts.add(() -> overGrpc(broker.id()));
            if (settings.listeners().contains(ProbeListener.KAFKA)) {
                IntStream.range(0, broker.kafkaAddresses().size())
                        .forEach(number -> attempts.add(() -> List.of(overKafka(broker, number))));
            }
        }
        List<Found> found = ProbeRunner.inParallel(attempts, ProbeRunner.THREADS_MAX).stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(Found::listener)
                        .thenComparingInt(Found::number)
                        .thenComparingInt(Found::brokerId))
                .toList();
        List<Found> forOthers = ofOtherNetworks(found);
        if (!forOthers.isEmpty()) {
            notes.add("not probed, as no broker answers there from this machine: Kafka's listeners at "
                    + forOthers.stream()
                            .map(row -> row.address().orElseThrow() + " ("
                                    + row.error().orElseThrow() + ")")
                            .collect(Collectors.joining(", ")));
        }
        return found.stream().filter(row -> !forOthers.contains(row)).toList();
    }

    /**
     * Returns the rows of those Kafka listeners that are meant for another network. Brokers have a listener for each
     * network, so one that is unreachable on all brokers is no failure, as long as another one is served.
     */
    static List<Found> ofOtherNetworks(List<Found> found) {
        List<Found> kafka = found.stream()
                .filter(row -> row.listener() == ProbeListener.KAFKA)
                .toList();
        boolean isAnyServed = kafka.stream().anyMatch(row -> row.error().isEmpty());
        Set<Integer> reachable = kafka.stream()
                .filter(row -> !row.isUnreachable())
                .map(Found::number)
                .collect(Collectors.toSet());
        return kafka.stream()
                .filter(row -> isAnyServed && !reachable.contains(row.number()))
                .toList();
    }

    /**
     * Returns true if a listener's answer shows that the address is meant for another machine. Inside a container, the
     * host's {@code localhost:9092} leads to the container's own listener.
     */
    static boolean isLoopbackOfOtherMachine(String address, ErrorCode answer) {
        return isLoopback(address) && (answer == ErrorCode.UNKNOWN_BROKER || answer == ErrorCode.CLUSTER_ID_MISMATCH);
    }

    /** Returns true if the broker's own address for its HTTP listener may lead elsewhere from this machine. */
    static boolean isHttpAddressUnknown(ClusterProbe.Entry entry) {
        return entry.restAddress().filter(rest -> mayLeadElsewhere(rest, entry)).isPresent();
    }

    private static boolean mayLeadElsewhere(String ownAddress, ClusterProbe.Entry entry) {
        return entry.isExternal() || (isLoopback(ownAddress) && !isLoopback(entry.address()));
    }

    private static boolean isLoopback(String address) {
        return LOOPBACK.matcher(address).matches();
    }

    /** Returns the schema registries that {@link #find} has learnt of, by broker id. */
    SortedMap<Integer, HttpProbeRoute> registries() {
        return registries;
    }

    List<String> notes() {
        return notes.stream().sorted().toList();
    }

    /** Returns the routes that need the broker's gRPC port, which also tells where its HTTP listener is. */
    private List<Found> overGrpc(int brokerId) {
        Optional<String> givenHttp =
                Optional.ofNullable(settings.httpAddresses().get(brokerId));
        Stream<Found> found;
        try {
            ClusterProbe.Entry entry = ProbeRunner.retrying(() -> probe.connect(brokerId));
            findRegistry(brokerId, entry);
            found = Stream.concat(
                    Stream.of(
                            reached(ProbeListener.GRPC, brokerId, entry.address(), entry.nativeApi()),
                            reached(ProbeListener.SIMPLE, brokerId, entry.address(), entry.simpleApi())),
                    givenHttp
                            .or(() -> ownHttpAddress(brokerId, entry))
                            .map(address -> overHttp(brokerId, address))
                            .stream());
        } catch (LograftException failed) {
            String unknown = "the broker cannot be asked for this listener: " + failed.getMessage();
            found = Stream.concat(
                    Stream.of(
                            unreached(ProbeListener.GRPC, brokerId, failed.getMessage()),
                            unreached(ProbeListener.SIMPLE, brokerId, failed.getMessage()),
                            unreached(ProbeListener.REGISTRY, brokerId, unknown)),
                    Stream.of(givenHttp
                            .map(address -> overHttp(brokerId, address))
                            .orElseGet(() -> unreached(ProbeListener.HTTP, brokerId, unknown))));
        }
        return found.filter(row -> settings.listeners().contains(row.listener()))
                .toList();
    }

    private void findRegistry(int brokerId, ClusterProbe.Entry entry) {
        if (entry.registryAddress().isEmpty() || !settings.listeners().contains(ProbeListener.REGISTRY)) {
            return;
        }
        String address = entry.registryAddress().get();
        if (mayLeadElsewhere(address, entry)) {
            notes.add("not probed, as its address from this machine is unknown: the schema registry of broker "
                    + brokerId);
        } else {
            registries.put(brokerId, new HttpProbeRoute(address, probe.topic(), httpLogin));
        }
    }

    /** No setting tells a broker at which address clients outside its network or machine reach its HTTP listener. */
    private Optional<String> ownHttpAddress(int brokerId, ClusterProbe.Entry entry) {
        if (!isHttpAddressUnknown(entry)) {
            return entry.restAddress();
        }
        if (settings.listeners().contains(ProbeListener.HTTP)) {
            notes.add("not probed, as its address from this machine is unknown: the HTTP listener of broker " + brokerId
                    + "; name it with --probe-http " + brokerId + "@HOST:PORT");
        }
        return Optional.empty();
    }

    private Found overHttp(int brokerId, String address) {
        return reached(ProbeListener.HTTP, brokerId, address, new HttpProbeRoute(address, probe.topic(), httpLogin));
    }

    private Found overKafka(ClusterProbe.Broker broker, int number) {
        String address = broker.kafkaAddresses().get(number);
        boolean isOpen = false;
        try {
            KafkaProbeRoute.checkOpen(address);
            isOpen = true;
            KafkaProbeRoute route = KafkaProbeRoute.connect(probe, broker.id(), address, settings.security());
            kafkaConnections.add(route);
            return new Found(
                    ProbeListener.KAFKA,
                    number,
                    broker.id(),
                    Optional.of(address),
                    Optional.of(route),
                    Optional.empty(),
                    false);
        } catch (LograftException failed) {
            String advice = failed.code() == ErrorCode.UNAUTHENTICATED
                    ? "; the probe signs in as the security directory's client.properties says"
                    : "";
            return new Found(
                    ProbeListener.KAFKA,
                    number,
                    broker.id(),
                    Optional.of(address),
                    Optional.empty(),
                    Optional.of(failed.getMessage() + advice),
                    !isOpen || isLoopbackOfOtherMachine(address, failed.code()));
        }
    }

    private static Found reached(ProbeListener listener, int brokerId, String address, ClusterProbe.Route route) {
        return new Found(listener, 0, brokerId, Optional.of(address), Optional.of(route), Optional.empty(), false);
    }

    private static Found unreached(ProbeListener listener, int brokerId, String error) {
        return new Found(listener, 0, brokerId, Optional.empty(), Optional.empty(), Optional.of(error), false);
    }

    @Override
    public void close() {
        kafkaConnections.forEach(KafkaProbeRoute::close);
    }
}
