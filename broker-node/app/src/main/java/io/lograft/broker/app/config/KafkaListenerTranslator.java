package io.lograft.broker.app.config;

import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Translates a Kafka broker's listener and quorum settings into Lograft's listeners, advertised addresses and voters.
 *
 * <p>Client listeners keep their addresses, and the controller listener becomes {@code raft://}. Kafka has no gRPC
 * port, so the voters on a host take 7400, 7410 and so on in id order, which lets them find each other. A broker that
 * is not a voter takes the next free port of that series. The HTTP port is the gRPC port plus two.
 * {@link UnnamedListenerHost} chooses the host of these ports.
 *
 * <p>{@code controller.quorum.voters} defines the cluster. If there are only addresses without ids
 * ({@code controller.quorum.bootstrap.servers}, {@code zookeeper.connect}), the broker at the first address creates the
 * cluster, and the others join. That broker first looks for an existing cluster at the other addresses, in case it is
 * empty only because it has lost its disk.
 *
 * <p>Pure, except for calls to {@link LocalMachineProbe}.
 */
final class KafkaListenerTranslator {
    /** Kafka's settings that only this class reads. */
    static final Set<String> SETTINGS = Set.of(
            "listeners",
            "host.name",
            "port",
            "advertised.listeners",
            "advertised.host.name",
            "advertised.port",
            "listener.security.protocol.map",
            "controller.listener.names",
            "inter.broker.listener.name",
            "controller.quorum.voters",
            "controller.quorum.bootstrap.servers",
            "zookeeper.connect");

    /** Lograft's keys that are derived from them. */
    static final Set<String> KEYS = Set.of(
            "listeners",
            "advertised.listeners",
            "advertised.address",
            "metadata.voters",
            "metadata.bootstrap.servers",
            "kafka.listener.names");

    private static final int GRPC_PORT = 7400;
    private static final int NEXT_BROKER = 10;
    private static final int BROKERS_MAX = 100;
    /** How many brokers are searched for on the ZooKeeper host. */
    private static final int BROKERS_AT_ZOOKEEPER = 5;

    static final Set<String> OWN_SCHEMES = Set.of("grpc", "raft", "http", "registry", "rest");

    private final Map<String, String> kafka;
    private final BrokerId self;
    private final DiskState diskState;
    private final LocalMachineProbe machine;
    private final Map<String, HostPort> clients = new LinkedHashMap<>();
    private final Map<String, HostPort> own = new HashMap<>();
    private Optional<HostPort> controller = Optional.empty();

    private KafkaListenerTranslator(
            Map<String, String> kafka, BrokerId self, DiskState diskState, LocalMachineProbe machine) {
        this.kafka = kafka;
        this.self = self;
        this.diskState = diskState;
        this.machine = machine;
    }

    /**
     * Returns the settings {@code listeners}, {@code advertised.*} and {@code metadata.voters}. Throws
     * IllegalArgumentException with a one-line message for an unsupported setup.
     *
     * @param kafka the settings under their Kafka keys
     */
    static Outcome of(Map<String, String> kafka, BrokerId self, DiskState diskState, LocalMachineProbe machine) {
        KafkaListenerTranslator translator = new KafkaListenerTranslator(kafka, self, diskState, machine);
        SortedMap<String, String> settings = translator.settings();
        return new Outcome(settings, translator.notes());
    }

    /** The settings under Lograft's keys, and a note for each line that does not have its apparent effect. */
    record Outcome(SortedMap<String, String> settings, List<String> notes) {}

    /**
     * The history of a broker, as its directories show it.
     *
     * @param isMember it was part of a cluster before
     * @param hasMetadata it carries the metadata of one
     */
    record DiskState(boolean isMember, boolean hasMetadata) {}

    /** {@code NAME://HOST:PORT}. */
    private record NamedListener(String name, HostPort address) {
        private static NamedListener parse(String setting, String text) {
            int end = text.indexOf("://");
            if (end < 1) {
                throw new IllegalArgumentException(setting + ": \"" + text + "\" is not like PLAINTEXT://HOST:PORT");
            }
            return new NamedListener(
                    OWN_SCHEMES.contains(text.substring(0, end))
                            ? text.substring(0, end)
                            : upperCase(text.substring(0, end)),
                    HostPort.parse(text.substring(end + 3)));
        }
    }

    private SortedMap<String, String> settings() {
        readListeners();
        Optional<List<VoterAddress>> voters = voters();
        Optional<VoterAddress> vote = voters.stream()
                .flatMap(List::stream)
                .filter(voter -> voter.broker().equals(self))
                .findFirst();
        int grpcPort = grpcPort(voters, vote);
        Map<String, HostPort> advertised = advertised();
        SortedMap<String, String> settings = new TreeMap<>();
        checkControllerListener(vote.isPresent());
        settings.put("listeners", listeners(grpcPort, vote, advertisedToBrokers(advertised)));
        voters.ifPresent(all -> settings.put(
                "metadata.voters", all.stream().map(VoterAddress::toString).collect(Collectors.joining(","))));
        List<String> bootstrap = bootstrap();
        if (bootstrap.size() > 1) {
            settings.put("metadata.bootstrap.servers", String.join(",", bootstrap));
            if (!kafka.containsKey("controller.quorum.bootstrap.servers")) {
                // The addresses beside a ZooKeeper are guesses, so there may be no second broker to wait for.
                settings.put("metadata.bootstrap.alone", kafka.getOrDefault("metadata.bootstrap.alone", "true"));
            }
        }
        if (!clients.isEmpty()) {
            settings.put("kafka.listener.names", String.join(",", clients.keySet()));
        }
        if (!advertised.isEmpty()) {
            settings.put("advertised.listeners", advertisedListeners(advertised));
        }
        vote.map(VoterAddress::host)
                .or(() -> advertisedToBrokers(advertised))
                .ifPresent(host -> settings.put("advertised.address", new HostPort(bare(host), grpcPort).toString()));
        return settings;
    }

    private int grpcPort(Optional<List<VoterAddress>> voters, Optional<VoterAddress> vote) {
        if (own.containsKey("grpc")) {
            return own.get("grpc").port();
        }
        Optional<Integer> written = bootstrap().stream()
                .filter(entry -> entry.contains("/") && kafka.containsKey("controller.quorum.bootstrap.servers"))
                .map(KafkaListenerTranslator::parseAddress)
                .filter(this::isSelf)
                .map(VoterAddress::grpcPort)
                .findFirst();
        return vote.map(VoterAddress::grpcPort)
                .or(() -> written)
                .orElseGet(() -> voters.map(this::freePort).orElse(GRPC_PORT));
    }

    private String listeners(int grpcPort, Optional<VoterAddress> vote, Optional<String> advertisedHost) {
        HostPort betweenBrokers = nameBetweenBrokers()
                .map(clients::get)
                .or(() -> controller)
                .orElse(own.getOrDefault("grpc", new HostPort("localhost", grpcPort)));
        UnnamedListenerHost unnamed =
                new UnnamedListenerHost(List.copyOf(clients.values()), controller, betweenBrokers, machine);
        Optional<String> reachable = vote.isPresent()
                ? unnamed.ofVoter(bare(vote.get().host()))
                : Optional.of(unnamed.ofBroker(advertisedHost));
        if (reachable.isEmpty() && !own.containsKey("grpc")) {
            HostPort entry = new HostPort(bare(vote.orElseThrow().host()), grpcPort);
            throw new IllegalArgumentException("other brokers reach this voter over gRPC at " + entry
                    + ", and that port also serves records, but no listener for clients has this host; add grpc://"
                    + entry + " to listeners, or name the voter by the host of such a listener");
        }
        String host = reachable.orElse(betweenBrokers.host());
        HostPort raft = controller.orElseGet(() -> new HostPort(
                reachable.orElseGet(() -> own.get("grpc").host()),
                vote.map(VoterAddress::raftPort).orElse(grpcPort + 1)));
        Stream<String> brokers = Stream.of(
                listener("grpc", new HostPort(host, grpcPort)),
                listener("raft", raft),
                listener("http", new HostPort(host, grpcPort + 2)));
        return Stream.of(
                        brokers,
                        clients.values().stream().map(address -> "kafka://" + address),
                        Stream.of("registry", "rest")
                                .filter(own::containsKey)
                                .map(scheme -> scheme + "://" + own.get(scheme)))
                .flatMap(listeners -> listeners)
                .collect(Collectors.joining(","));
    }

    private String listener(String scheme, HostPort otherwise) {
        return scheme + "://" + own.getOrDefault(scheme, otherwise);
    }

    private static String bare(String host) {
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    private void readListeners() {
        String older = "PLAINTEXT://" + kafka.getOrDefault("host.name", "") + ":" + kafka.getOrDefault("port", "9092");
        List<String> controllers = split(upperCase(kafka.getOrDefault("controller.listener.names", "CONTROLLER")));
        for (String part : split(kafka.getOrDefault("listeners", older))) {
            NamedListener listener = NamedListener.parse("listeners", part);
            String name = listener.name();
            HostPort address = listener.address();
            if (OWN_SCHEMES.contains(name)) {
                own.put(name, address);
                continue;
            }
            checkProtocol(name);
            if (controllers.contains(name)) {
                controller = controller.or(() -> Optional.of(address));
            } else if (clients.put(name, address) != null) {
                throw new IllegalArgumentException("listeners: two listeners have the name " + name);
            }
        }
    }

    /**
     * Requires a controller to have its controller listener. Otherwise the port meant for the quorum would serve
     * clients.
     */
    private void checkControllerListener(boolean isVoter) {
        boolean isController = (isVoter && kafka.containsKey("controller.quorum.voters"))
                || split(upperCase(kafka.getOrDefault("process.roles", ""))).contains("CONTROLLER")
                || clients.containsKey("CONTROLLER");
        if (isController
                && kafka.containsKey("controller.listener.names")
                && controller.isEmpty()
                && !own.containsKey("raft")) {
            throw new IllegalArgumentException(
                    "controller.listener.names=" + kafka.get("controller.listener.names")
                            + " names none of the listeners " + clients.keySet() + "; add "
                            + kafka.get("controller.listener.names")
                                    .split(",", 2)[0]
                                    .strip()
                            + "://localhost:PORT to listeners, with a port of its own, or with a host that the other voters reach");
        }
    }

    /** Kafka ignores the case of a listener's name. */
    private static String upperCase(String text) {
        return text.toUpperCase(Locale.ROOT);
    }

    /** Rejects unsupported security protocols. {@link KafkaSecurityConfigTranslator} checks the SASL listeners. */
    private void checkProtocol(String name) {
        String protocol = new ListenerSecurityProtocols(kafka).of(name);
        if (!protocol.equals(ListenerSecurityProtocols.PLAINTEXT) && !ListenerSecurityProtocols.isSasl(protocol)) {
            throw new IllegalArgumentException("listeners: " + name + " asks for " + protocol
                    + ", but Lograft does not set security per listener: write PLAINTEXT and set"
                    + " security.dir, so that every listener accepts only SSL and SASL_SSL (docs/book/security.md)");
        }
    }

    // ---- voters and bootstrap addresses

    private Optional<List<VoterAddress>> voters() {
        if (kafka.containsKey("metadata.voters")) {
            return Optional.of(VoterAddress.parseList(kafka.get("metadata.voters")));
        }
        if (kafka.containsKey("controller.quorum.voters")) {
            return Optional.of(named(split(kafka.get("controller.quorum.voters"))));
        }
        if (kafka.containsKey("controller.quorum.bootstrap.servers")) {
            String first = bootstrap().getFirst();
            VoterAddress firstVoter = named(List.of(MetadataQuorumConfig.UNKNOWN_VOTER + "@" + first))
                    .get(0);
            return Optional.of(List.of(new VoterAddress(
                    isSelf(firstVoter) ? self : firstVoter.broker(),
                    firstVoter.host(),
                    firstVoter.raftPort(),
                    firstVoter.grpcPort())));
        }
        return kafka.containsKey("zookeeper.connect")
                ? Optional.of(List.of(atZooKeeper(kafka.get("zookeeper.connect"))))
                : Optional.empty();
    }

    private boolean isSelf(VoterAddress place) {
        return controller.isPresent()
                && controller.get().port() == place.raftPort()
                && machine.isLocalHost(place.host());
    }

    /** The Raft addresses at which the cluster may be, where the file names no voters. */
    private List<String> bootstrap() {
        if (kafka.containsKey("metadata.voters") || kafka.containsKey("controller.quorum.voters")) {
            return List.of();
        }
        if (kafka.containsKey("controller.quorum.bootstrap.servers")) {
            List<String> entries = split(kafka.get("controller.quorum.bootstrap.servers"));
            if (entries.isEmpty()) {
                throw new IllegalArgumentException("controller.quorum.bootstrap.servers has no address");
            }
            return entries;
        }
        if (!kafka.containsKey("zookeeper.connect")) {
            return List.of();
        }
        String host = atZooKeeper(kafka.get("zookeeper.connect")).host();
        return grpcPorts(BROKERS_AT_ZOOKEEPER)
                .mapToObj(port -> host + ":" + (port + 1) + "/" + port)
                .toList();
    }

    /**
     * Expands {@code HOST:RAFT_PORT[/GRPC_PORT]} entries into addresses. Without a gRPC port, each conventional one is
     * a candidate.
     */
    static List<VoterAddress> candidateAddresses(List<String> entries) {
        List<VoterAddress> places = new ArrayList<>();
        for (String entry : entries) {
            VoterAddress place = parseAddress(entry);
            (entry.contains("/") ? IntStream.of(place.grpcPort()) : grpcPorts(entries.size() + 1))
                    .forEach(
                            port -> places.add(new VoterAddress(place.broker(), place.host(), place.raftPort(), port)));
        }
        return places;
    }

    private static VoterAddress parseAddress(String entry) {
        return VoterAddress.parse(MetadataQuorumConfig.UNKNOWN_VOTER + "@" + entry);
    }

    private static IntStream grpcPorts(int count) {
        return IntStream.range(0, count).map(index -> GRPC_PORT + NEXT_BROKER * index);
    }

    /** Parses the voters, and assigns the conventional gRPC port to those without one. */
    private static List<VoterAddress> named(List<String> entries) {
        Map<String, Integer> onHost = new HashMap<>();
        List<VoterAddress> voters = new ArrayList<>(VoterAddress.parseList(String.join(",", entries)));
        Set<BrokerId> complete = entries.stream()
                .filter(entry -> entry.contains("/"))
                .map(entry -> VoterAddress.parse(entry).broker())
                .collect(Collectors.toSet());
        voters.sort(Comparator.comparing(VoterAddress::broker));
        voters.replaceAll(voter -> {
            int before = onHost.merge(voter.host(), 1, Integer::sum) - 1;
            return complete.contains(voter.broker())
                    ? voter
                    : new VoterAddress(
                            voter.broker(), voter.host(), voter.raftPort(), GRPC_PORT + NEXT_BROKER * before);
        });
        return voters;
    }

    /** Brokers with the same ZooKeeper find each other on its host, if it is one of theirs. */
    private VoterAddress atZooKeeper(String connect) {
        String first = split(connect).get(0).replaceFirst("/.*", "");
        String host = first.contains(":") ? HostPort.parse(first).host() : first;
        if (!machine.isLocalHost(host)) {
            throw new IllegalArgumentException(
                    "zookeeper.connect names another machine, but Lograft does not use ZooKeeper"
                            + " to find brokers; write controller.quorum.voters=" + self
                            + "@HOST:" + unusedPort() + " instead, with one, three"
                            + " or five brokers, the same line in each file");
        }
        boolean isSelf = diskState.hasMetadata() || (!diskState.isMember() && !machine.isPortInUse(GRPC_PORT));
        return new VoterAddress(isSelf ? self : MetadataQuorumConfig.UNKNOWN_VOTER, host, GRPC_PORT + 1, GRPC_PORT);
    }

    /** The usual port of Kafka's controllers, or the next one at which no client is served. */
    private int unusedPort() {
        return IntStream.iterate(9093, port -> port + 1)
                .filter(port -> clients.values().stream().noneMatch(client -> client.port() == port))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the first conventional gRPC port after the voters' that is free, together with the next two ports. */
    private int freePort(List<VoterAddress> voters) {
        int first = GRPC_PORT + NEXT_BROKER * voters.size();
        for (int port = first; port < GRPC_PORT + NEXT_BROKER * BROKERS_MAX; port += NEXT_BROKER) {
            if (!machine.isPortInUse(port) && !machine.isPortInUse(port + 1) && !machine.isPortInUse(port + 2)) {
                return port;
            }
        }
        return first;
    }

    // ---- advertised addresses

    private Map<String, HostPort> advertised() {
        Map<String, HostPort> advertised = new LinkedHashMap<>();
        for (String part : split(kafka.getOrDefault("advertised.listeners", ""))) {
            NamedListener listener = NamedListener.parse("advertised.listeners", part);
            if (clients.containsKey(listener.name())) {
                // An empty host stands for the name of this machine.
                advertised.put(
                        listener.name(),
                        listener.address().isAllInterfaces()
                                ? new HostPort("", listener.address().port())
                                : listener.address());
            }
        }
        if (kafka.containsKey("advertised.host.name") && !clients.isEmpty()) {
            String port = kafka.getOrDefault(
                    "advertised.port",
                    Integer.toString(clients.values().iterator().next().port()));
            advertised.putIfAbsent(
                    clients.keySet().iterator().next(), HostPort.parse(kafka.get("advertised.host.name") + ":" + port));
        }
        return advertised;
    }

    /** Returns the host to advertise to other brokers, if the voter list does not give it. */
    private Optional<String> advertisedToBrokers(Map<String, HostPort> advertised) {
        return nameBetweenBrokers()
                .flatMap(name -> Optional.ofNullable(advertised.get(name))
                        // A listener with a host of its own is not reached at that of another.
                        .or(() -> advertised.values().stream()
                                .findFirst()
                                .filter(other -> clients.get(name).isAllInterfaces())))
                .map(HostPort::host)
                .filter(host -> !host.isEmpty());
    }

    /** Returns the name of the listener by which Kafka's brokers reach each other. A pure controller has none. */
    private Optional<String> nameBetweenBrokers() {
        return Stream.of(
                        Stream.ofNullable(kafka.get("inter.broker.listener.name"))
                                .map(KafkaListenerTranslator::upperCase),
                        advertised().keySet().stream(),
                        clients.keySet().stream())
                .flatMap(names -> names)
                .filter(clients::containsKey)
                .findFirst();
    }

    /** An address for each listener; one that names none has the host of another. */
    private String advertisedListeners(Map<String, HostPort> advertised) {
        String host = advertised.values().iterator().next().host();
        return clients.entrySet().stream()
                .map(client -> advertised.getOrDefault(
                        client.getKey(),
                        client.getValue().isAllInterfaces()
                                ? new HostPort(host, client.getValue().port())
                                : client.getValue()))
                .map(address -> "kafka://" + address)
                .collect(Collectors.joining(","));
    }

    // ---- notes

    private List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (kafka.containsKey("listeners")) {
            noteIgnored(List.of("host.name", "port"), "listeners", notes);
        }
        Optional<String> first = clients.keySet().stream().findFirst();
        if (split(kafka.getOrDefault("advertised.listeners", "")).stream()
                .map(part -> NamedListener.parse("advertised.listeners", part).name())
                .anyMatch(name -> first.equals(Optional.of(name)))) {
            noteIgnored(List.of("advertised.host.name", "advertised.port"), "advertised.listeners", notes);
        }
        advertised().forEach((name, address) -> {
            if (isLoopbackText(clients.get(name).host()) && !isLoopbackText(address.host())) {
                notes.add(name + " is advertised as " + address + ", but listens only at " + clients.get(name)
                        + "; for clients on other machines, change its host in listeners");
            }
        });
        return notes;
    }

    private void noteIgnored(List<String> older, String winner, List<String> notes) {
        List<String> ignored = older.stream().filter(kafka::containsKey).toList();
        if (!ignored.isEmpty()) {
            notes.add("ignored " + String.join(", ", ignored) + ": " + winner + " is set, so change that line instead");
        }
    }

    /** Looks no name up, because an advertised one may be known only to clients. */
    static boolean isLoopbackText(String host) {
        return host.matches("localhost|::1|127(\\.[0-9]+){3}");
    }

    private static List<String> split(String text) {
        return Stream.of(text.split(",", -1))
                .map(String::strip)
                .filter(part -> !part.isEmpty())
                .toList();
    }
}
