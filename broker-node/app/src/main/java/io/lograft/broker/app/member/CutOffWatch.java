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
 * Polls the other brokers while this one has no controller, so that {@link CutOffVerdict} can decide whether it is
 * isolated, and updates the broker's readiness. Owned by: metadata loop.
 */
public final class CutOffWatch {
    private static final Logger LOG = LoggerFactory.getLogger(CutOffWatch.class);
    private static final long LOOK_MS = 100;
    private static final long SURVEY_PAUSE_MS = 1_000;

    private final ClusterMember member;
    private final CutOffVerdict verdict = new CutOffVerdict();
    private long nextSurveyMs = Long.MIN_VALUE;

    public CutOffWatch(ClusterMember member) {
        this.member = member;
    }

    /** Any thread may call this. */
    public void start() {
        member.loop().scheduleEvery(LOOK_MS, this::look);
    }

    /** A broker that has never had a controller refuses its clients anyway. */
    private void look() {
        if (member.session().controller().isPresent()
                || member.session().image().index() == 0) {
            verdict.connected(nowMs());
        } else if (verdict.needsSurvey(nowMs()) && nowMs() >= nextSurveyMs) {
            survey();
        }
        if (verdict.isCutOff() && !member.readiness().isCutOff()) {
            LOG.warn("this broker is cut off from its cluster, and sends its clients to other brokers");
        }
        member.readiness().follow(verdict);
    }

    private void survey() {
        nextSurveyMs = Long.MAX_VALUE;
        BrokerId self = member.session().registration().id();
        List<BrokerId> voters = member.session().voters().addresses().stream()
                .map(VoterAddress::broker)
                .toList();
        List<BrokerId> servers = member.session().image().replicaBrokers().stream()
                .filter(BrokerImage::isLive)
                .map(BrokerImage::id)
                .toList();
        Map<BrokerId, Boolean> answers = new HashMap<>(Map.of(self, false));
        CompletableFuture<?>[] asked = Stream.concat(voters.stream(), servers.stream())
                .distinct()
                .filter(id -> !id.equals(self))
                .map(id -> ask(id, answers))
                .toArray(CompletableFuture[]::new);
        var unused = CompletableFuture.allOf(asked)
                .whenComplete((done, unanswered) -> member.loop().execute(() -> {
                    verdict.surveyed(new CutOffVerdict.Survey(voters, servers, answers), nowMs());
                    nextSurveyMs = nowMs() + SURVEY_PAUSE_MS;
                }));
    }

    private CompletableFuture<Void> ask(BrokerId broker, Map<BrokerId, Boolean> answers) {
        return member.peers()
                .ask(broker, ControllerServiceGrpc.getProbeMethod(), ProbeRequest.getDefaultInstance())
                .thenAcceptAsync(
                        answer -> {
                            if (answer.getBrokerId() == broker.value()
                                    && answer.getClusterId()
                                            .equals(member.session().clusterId())) {
                                answers.put(broker, answer.getHasController());
                            }
                        },
                        member.loop());
    }

    private long nowMs() {
        return member.loop().clock().nowMs();
    }
}
