package io.lograft.broker.app.member;

import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.ProbeRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the other brokers while this one has no controller, so that {@link BrokerIsolationDetector} can decide whether
 * it is isolated, and updates the broker's readiness. Owned by: metadata loop.
 */
public final class BrokerIsolationMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerIsolationMonitor.class);
    private static final long TICK_MS = 100;
    private static final long POLL_INTERVAL_MS = 1_000;

    private final BrokerReplicationStack member;
    private final BrokerIsolationDetector verdict = new BrokerIsolationDetector();
    private long nextPollMs = Long.MIN_VALUE;

    public BrokerIsolationMonitor(BrokerReplicationStack member) {
        this.member = member;
    }

    /** Any thread may call this. */
    public void start() {
        member.loop().scheduleEvery(TICK_MS, this::tick);
    }

    /** A broker that has never had a controller refuses its clients anyway. */
    private void tick() {
        if (member.session().controller().isPresent()
                || member.session().image().index() == 0) {
            verdict.connected(nowMs());
        } else if (verdict.needsPoll(nowMs()) && nowMs() >= nextPollMs) {
            pollPeers();
        }
        boolean wasCutOff = member.readiness().isCutOff();
        member.readiness().updateIsolation(verdict);
        if (!wasCutOff && member.readiness().isCutOff()) {
            LOG.warn("this broker is cut off from its cluster, and sends its clients to other brokers");
        }
    }

    private void pollPeers() {
        nextPollMs = Long.MAX_VALUE;
        BrokerId self = member.session().registration().id();
        List<BrokerId> voters = member.session().voters().addresses().stream()
                .map(VoterAddress::broker)
                .toList();
        List<BrokerId> servers = member.session().image().replicaBrokers().stream()
                .filter(BrokerImage::isLive)
                .map(BrokerImage::id)
                .toList();
        Map<BrokerId, Boolean> responses = new HashMap<>(Map.of(self, false));
        CompletableFuture<?>[] requests = Stream.concat(voters.stream(), servers.stream())
                .distinct()
                .filter(id -> !id.equals(self))
                .map(id -> probe(id, responses))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(requests)
                .whenComplete((done, unanswered) -> member.loop().execute(() -> {
                    verdict.recordPoll(new BrokerIsolationDetector.PollResult(voters, servers, responses), nowMs());
                    nextPollMs = nowMs() + POLL_INTERVAL_MS;
                }));
    }

    private CompletableFuture<Void> probe(BrokerId broker, Map<BrokerId, Boolean> responses) {
        return member.peers()
                .call(broker, ControllerServiceGrpc.getProbeMethod(), ProbeRequest.getDefaultInstance())
                .thenAcceptAsync(
                        response -> {
                            if (response.getBrokerId() == broker.value()
                                    && response.getClusterId()
                                            .equals(member.session().clusterId())) {
                                responses.put(broker, response.getHasController());
                            }
                        },
                        member.loop());
    }

    private long nowMs() {
        return member.loop().clock().nowMs();
    }
}
