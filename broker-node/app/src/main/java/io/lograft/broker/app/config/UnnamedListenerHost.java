package io.lograft.broker.app.config;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the host of the listeners that a Kafka broker's settings do not name, such as the one for gRPC. They serve
 * records too. So their host is loopback, or one at which Kafka's listeners serve records. The controller's listener does
 * not count as such, because it serves no records in Kafka.
 *
 * @param clients the listeners that serve records; empty on a node that is only a controller
 * @param betweenBrokers the listener by which Kafka's brokers reach this node
 */
record UnnamedListenerHost(
        List<HostPort> clients, Optional<HostPort> controller, HostPort betweenBrokers, LocalMachineProbe machine) {

    /** Returns the host for a broker without a vote, which others reach at the advertised host, if it has one. */
    String ofBroker(Optional<String> advertised) {
        return controllersOwnHost()
                .filter(host -> advertised.map(host::equals).orElse(true))
                .orElse(betweenBrokers.host());
    }

    /**
     * Returns the host for a voter, which others reach at the host of its entry in the list of voters. It is empty if
     * that address is not meant to serve records.
     */
    Optional<String> ofVoter(String entry) {
        if (controllersOwnHost().isPresent()) {
            return controllersOwnHost();
        }
        // Debian gives the machine's own name an address of loopback, which other machines do not see.
        if (isLoopback(entry)
                && !KafkaListenerTranslator.isLoopbackText(entry)
                && !isLoopbackListener(betweenBrokers)) {
            return Optional.of(betweenBrokers.host());
        }
        if (clients.isEmpty()) {
            return Optional.of(isLoopback(entry) ? entry : betweenBrokers.host());
        }
        if (accepts(betweenBrokers, entry)) {
            return Optional.of(betweenBrokers.host());
        }
        if (isAllowed(entry)) {
            return Optional.of(entry);
        }
        // A name may become known only after the start, as that of a pod does.
        boolean isUnknown = machine.address(entry).isEmpty()
                || machine.address(betweenBrokers.host()).isEmpty();
        return isUnknown ? Optional.of(betweenBrokers.host()) : Optional.empty();
    }

    private Optional<String> controllersOwnHost() {
        return controller
                .filter(listener -> !listener.isAllInterfaces())
                .map(HostPort::host)
                .filter(this::isAllowed);
    }

    private boolean isAllowed(String host) {
        return clients.stream().anyMatch(listener -> accepts(listener, host)) || isLoopback(host);
    }

    private boolean accepts(HostPort listener, String host) {
        return listener.isAllInterfaces()
                || listener.host().equals(host)
                || machine.address(host)
                        .filter(address -> machine.address(listener.host()).equals(Optional.of(address)))
                        .isPresent();
    }

    private boolean isLoopbackListener(HostPort listener) {
        return !listener.isAllInterfaces() && isLoopback(listener.host());
    }

    private boolean isLoopback(String host) {
        return machine.address(host).filter(InetAddress::isLoopbackAddress).isPresent();
    }
}
