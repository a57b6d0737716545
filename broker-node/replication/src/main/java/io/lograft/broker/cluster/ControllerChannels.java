package io.lograft.broker.cluster;

import io.grpc.ManagedChannel;
import io.lograft.broker.transport.BrokerChannelFactory;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Caches one gRPC channel for each address at which a broker may find the controller.
 *
 * <p>Owned by: metadata loop.
 */
final class ControllerChannels implements AutoCloseable {
    private final BrokerChannelFactory dialer;
    private final Map<String, ManagedChannel> channels = new LinkedHashMap<>();

    ControllerChannels(BrokerChannelFactory dialer) {
        this.dialer = dialer;
    }

    /** Returns the channel to an endpoint, and resets its reconnect backoff. */
    ManagedChannel to(ControllerEndpoint place) {
        ManagedChannel channel =
                channels.computeIfAbsent(place.address(), at -> dialer.channel(place.host(), place.port()));
        channel.resetConnectBackoff();
        return channel;
    }

    /** Makes the next call resolve the host name again and use a new connection. Calls in flight continue. */
    void reconnect(ControllerEndpoint place) {
        ManagedChannel channel = channels.get(place.address());
        if (channel != null) {
            channel.enterIdle();
        }
    }

    /** Shuts down the channels to all other endpoints. Their calls in flight still complete. */
    void keepOnly(Collection<ControllerEndpoint> endpoints) {
        Set<String> kept = endpoints.stream().map(ControllerEndpoint::address).collect(Collectors.toSet());
        channels.entrySet().removeIf(entry -> {
            boolean isGone = !kept.contains(entry.getKey());
            if (isGone) {
                entry.getValue().shutdown();
            }
            return isGone;
        });
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        channels.clear();
    }
}
