package io.lograft.broker.app.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The parsed {@code listeners} setting: the address on which a broker listens for each protocol.
 *
 * @param registry for the REST API of the schema registry
 * @param rest for records and queues over plain HTTP
 * @param kafka any number of listeners for Kafka's protocol
 */
record ListenerAddresses(
        HostPort grpc,
        HostPort raft,
        HostPort http,
        Optional<HostPort> registry,
        Optional<HostPort> rest,
        List<HostPort> kafka) {
    private static final String KAFKA = "kafka";

    ListenerAddresses {
        kafka = List.copyOf(kafka);
    }

    /** Throws IllegalArgumentException if the parts are no such list. */
    static ListenerAddresses parse(List<String> parts) {
        Map<String, HostPort> single = new HashMap<>();
        List<HostPort> kafka = new ArrayList<>();
        for (String part : parts) {
            int end = part.indexOf("://");
            String scheme = end < 0 ? part : part.substring(0, end);
            if (end < 0
                    || !List.of("grpc", "raft", "http", "registry", "rest", KAFKA)
                            .contains(scheme)) {
                throw new IllegalArgumentException(
                        "\"" + part + "\" is no grpc://, raft://, http://, kafka://, registry:// or rest:// listener");
            }
            HostPort address = HostPort.parse(part.substring(end + 3));
            if (scheme.equals(KAFKA)) {
                kafka.add(address);
            } else if (single.put(scheme, address) != null) {
                throw new IllegalArgumentException(scheme + " is listed twice");
            }
        }
        Optional<HostPort> registry = Optional.ofNullable(single.remove("registry"));
        Optional<HostPort> rest = Optional.ofNullable(single.remove("rest"));
        if (single.size() < 3) {
            throw new IllegalArgumentException("one of the three is missing");
        }
        return new ListenerAddresses(single.get("grpc"), single.get("raft"), single.get("http"), registry, rest, kafka);
    }
}
