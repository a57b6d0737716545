package io.lograft.cli.local;

import io.lograft.cli.CliFailure;
import io.lograft.cli.local.LocalClusterLayout.OptionalListener;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The optional listeners of a local cluster. Each is on all brokers or on none, because a client that reaches only some
 * brokers cannot use the other partitions. So they are chosen only when all brokers start.
 *
 * @param layout has the Kafka ports that are used, which need not be the ones that were asked for
 * @param notes says why the choice differs from the usual one
 */
record LocalListeners(LocalClusterLayout layout, Set<OptionalListener> enabled, List<String> notes) {
    /** The Kafka ports move to 19092, or else to 19192 and so on. These are below the ports of outgoing connections. */
    private static final int MOVED_FIRST = 19_092;

    private static final int MOVED_STEP = 100;
    private static final int MOVED_TRIES = 100;

    /** Returns the listeners that a layout has room for, whatever other programs use. */
    static LocalListeners usual(LocalClusterLayout layout) {
        Set<OptionalListener> enabled = EnumSet.allOf(OptionalListener.class);
        enabled.removeIf(listener -> layout.brokerIds().stream()
                .anyMatch(id -> layout.port(listener, id).isEmpty()));
        return new LocalListeners(layout, enabled, List.of());
    }

    /** Moves Kafka ports that nobody has named if one is taken, and leaves out any other listener with a taken port. */
    static LocalListeners choose(LocalClusterLayout asked, IntPredicate isTaken) {
        List<String> notes = new ArrayList<>();
        Optional<Integer> conflict = takenPort(asked, OptionalListener.KAFKA, isTaken)
                .filter(port -> asked.ports().kafkaBase() == LocalClusterPorts.DEFAULT_KAFKA_BASE);
        LocalClusterLayout layout =
                conflict.map(port -> moved(asked, port, isTaken)).orElse(asked);
        conflict.ifPresent(port -> notes.add(
                inUse(port, "the Kafka ports begin at " + layout.ports().kafkaBase())));

        Set<OptionalListener> enabled = usual(layout).enabled();
        for (OptionalListener listener : List.of(OptionalListener.REGISTRY, OptionalListener.REST)) {
            Optional<Integer> taken = takenPort(layout, listener, isTaken);
            if (taken.isPresent() && enabled.remove(listener)) {
                notes.add(inUse(taken.get(), "no broker has a " + listener.scheme() + ":// listener"));
            }
        }
        return new LocalListeners(layout, enabled, notes);
    }

    /** Returns the schemes of the listeners, with commas between them. */
    String schemes() {
        return enabled.stream().sorted().map(OptionalListener::scheme).collect(Collectors.joining(","));
    }

    /** Returns those of the listeners that {@link #schemes} has named. */
    LocalListeners only(String schemes) {
        List<String> named = List.of(schemes.split(",", -1));
        return new LocalListeners(
                layout,
                enabled.stream()
                        .filter(listener -> named.contains(listener.scheme()))
                        .collect(Collectors.toSet()),
                notes);
    }

    /** Returns those of the listeners that no broker's configuration file lacks. */
    LocalListeners onlyConfigured() throws IOException {
        Set<OptionalListener> everywhere = new HashSet<>(enabled);
        for (int id : layout.brokerIds()) {
            if (Files.exists(layout.configFile(id))) {
                String config = Files.readString(layout.configFile(id));
                everywhere.removeIf(listener -> !config.contains(listener.scheme() + "://"));
            }
        }
        return new LocalListeners(layout, everywhere, notes);
    }

    /** Returns the listener's address at each broker, or none if the cluster lacks it. */
    List<String> addresses(OptionalListener listener) {
        return enabled.contains(listener)
                ? layout.brokerIds().stream()
                        .map(id -> layout.address(listener, id).orElseThrow())
                        .toList()
                : List.of();
    }

    private static LocalClusterLayout moved(LocalClusterLayout asked, int takenPort, IntPredicate isTaken) {
        IntPredicate isUnusable = port -> asked.ports().isWithin(port, asked.brokerCount()) || isTaken.test(port);
        return IntStream.range(0, MOVED_TRIES)
                .mapToObj(index -> asked.withKafkaBase(MOVED_FIRST + index * MOVED_STEP))
                .filter(layout ->
                        takenPort(layout, OptionalListener.KAFKA, isUnusable).isEmpty())
                .findFirst()
                .orElseThrow(() -> new CliFailure(
                        "PORT_TAKEN",
                        "port " + takenPort + " is in use by another program; choose other ports with --kafka-port"));
    }

    private static Optional<Integer> takenPort(
            LocalClusterLayout layout, OptionalListener listener, IntPredicate isTaken) {
        return layout.brokerIds().stream()
                .flatMap(id -> layout.port(listener, id).stream().boxed())
                .filter(isTaken::test)
                .findFirst();
    }

    private static String inUse(int port, String consequence) {
        return "Port " + port + " is in use by another program, so " + consequence + ".";
    }
}
