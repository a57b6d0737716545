package io.lograft.broker.vitals;

import io.grpc.ManagedChannel;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.ProbeRequest;
import io.lograft.wire.GrpcErrors;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the live brokers that this one cannot reach, or only slowly, by probing each once a second. It counts missed
 * probes instead of time, so a pause of this process does not make peers seem unreachable. Owned by: metadata loop.
 */
public final class PeerReachabilityMonitor implements AutoCloseable {
    static final long PROBE_MS = 1_000;
    private static final int MISSED_PROBES_MAX = 5;

    private final EventLoop loop;
    private final PeerChannels channels;
    private final Map<BrokerId, Integer> missedProbes = new TreeMap<>();
    private final Map<BrokerId, RoundTrips> roundTrips = new TreeMap<>();
    private boolean isClosed;

    private record RoundTrips(long previousMs, long lastMs) {}

    /**
     * Creates a monitor that owns and closes the channels. They must carry nothing else, so that a probe never waits
     * behind records.
     */
    public PeerReachabilityMonitor(EventLoop loop, PeerChannels channels) {
        this.loop = loop;
        this.channels = channels;
    }

    /** Sets the brokers to probe. */
    public void watch(Set<BrokerId> peers) {
        missedProbes.keySet().retainAll(peers);
        roundTrips.keySet().retainAll(peers);
        peers.forEach(peer -> missedProbes.putIfAbsent(peer, 0));
    }

    void probeAll() {
        if (!isClosed) {
            missedProbes.replaceAll((peer, count) -> count + 1);
            missedProbes.keySet().forEach(this::probe);
        }
    }

    private void probe(BrokerId peer) {
        channels.channelTo(peer).ifPresent(ManagedChannel::resetConnectBackoff);
        long sentMs = loop.clock().nowMs();
        channels.call(
                        peer,
                        ControllerServiceGrpc.getProbeMethod(),
                        ProbeRequest.getDefaultInstance(),
                        MISSED_PROBES_MAX * PROBE_MS)
                .whenComplete((response, failure) -> {
                    if (failure == null || isBusy(failure)) {
                        long tookMs = loop.clock().nowMs() - sentMs;
                        loop.execute(() -> answered(peer, tookMs));
                    }
                });
    }

    private void answered(BrokerId peer, long tookMs) {
        if (missedProbes.replace(peer, 0) != null) {
            roundTrips.merge(peer, new RoundTrips(tookMs, tookMs), (old, now) -> new RoundTrips(old.lastMs(), tookMs));
        }
    }

    /** Returns for each peer the shorter of its last two round trips, because one late answer says nothing. */
    Map<BrokerId, Long> roundTripsMs() {
        Map<BrokerId, Long> shortest = new TreeMap<>();
        roundTrips.forEach((peer, both) -> shortest.put(peer, Math.min(both.previousMs(), both.lastMs())));
        return shortest;
    }

    /** A broker that says it is busy has been reached. */
    private static boolean isBusy(Throwable failure) {
        return GrpcErrors.of(failure).code() == ErrorCode.BUSY;
    }

    List<BrokerId> unreachable() {
        return missedProbes.keySet().stream()
                .filter(peer -> missedProbes.get(peer) > MISSED_PROBES_MAX)
                .toList();
    }

    /** Stops probing and closes the channels. Any thread. */
    @Override
    public void close() {
        loop.execute(() -> {
            isClosed = true;
            channels.close();
        });
    }
}
