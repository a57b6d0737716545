package io.lograft.broker.cluster;

import io.grpc.ManagedChannel;
import io.lograft.broker.transport.Dialer;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One channel to each gRPC port at which the controller may be.
 *
 * <p>Owned by: metadata loop.
 */
final class ControllerChannels implements AutoCloseable {
    private final Dialer dialer;
    private final Map<String, ManagedChannel> channels = new LinkedHashMap<>();

    ControllerChannels(Dialer dialer) {
        this.dialer = dialer;
    }

    /** A channel that tries to connect now, even if it failed a moment ago. */
    ManagedChannel to(ControllerPlace place) {
        ManagedChannel channel =
                channels.computeIfAbsent(place.address(), at -> dialer.channel(place.host(), place.port()));
        channel.resetConnectBackoff();
        return channel;
    }

    /** Lets the next call resolve the place's name again, and use a new connection. Running calls continue. */
    void reconnect(ControllerPlace place) {
        ManagedChannel channel = channels.get(place.address());
        if (channel != null) {
            channel.enterIdle();
        }
    }

    /** Gives up the channels to all other places; calls that are under way there still end. */
    void keepOnly(Collection<ControllerPlace> places) {
        Set<String> kept = places.stream().map(ControllerPlace::address).collect(Collectors.toSet());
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
