package io.lograft.broker.mirror.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Task;
import io.lograft.broker.mirror.ChangeOverActions;
import io.lograft.broker.mirror.ChangeOverRequest;
import io.lograft.broker.mirror.FindingKind;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.PromotionForecast;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.check.AccessFindings;
import io.lograft.broker.mirror.check.CheckedTopics;
import io.lograft.broker.mirror.check.TopicFindings;
import io.lograft.client.MirrorFinding;
import io.lograft.metadata.command.Mirror;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.CheckMirrorRequest;
import io.lograft.proto.v1.CheckMirrorResponse;
import io.lograft.proto.v1.UpkeepStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Serves one request to check a mirror. If the source does not answer, it returns what the mirror found when it last
 * compared the clusters by itself. It blocks the request's thread, which serves as the loop of its task.
 */
final class MirrorCheck {
    /** A failover must not wait long for a source that is gone. */
    private static final long QUICK_MS = 3_000;

    private static final long THOROUGH_MS = 90_000;

    private final MirrorContext context;
    private final CheckMirrorRequest request;

    /** Empty until the source's topics have been read. */
    private Optional<ChangeOverActions.SyncedTopics> sourceTopics = Optional.empty();

    MirrorCheck(MirrorContext context, CheckMirrorRequest request) {
        this.context = context;
        this.request = request;
    }

    CheckMirrorResponse run() {
        Mirror mirror = context.metadata().mirror(request.getName());
        Set<String> accepted = MirrorChangeOverService.acceptedOf(request.getAcceptedFindingsList());
        long limitMs = request.getQuick() ? QUICK_MS : THOROUGH_MS;
        Function<MirrorComparison, List<MirrorFinding>> producers =
                request.getQuick() ? comparison -> List.of() : MirrorComparison::ofProducers;
        List<MirrorFinding> findings = MirrorTaskLoop.runHere(
                context, mirror, loop -> check(mirror, loop, limitMs, producers, UpkeepStatus::getRefusedGroupsMap));
        CheckMirrorResponse.Builder response = CheckMirrorResponse.newBuilder().addAllFindings(messages(findings));
        if (request.getForPromotion()) {
            ChangeOverRequest promotion = new ChangeOverRequest(
                    mirror.name(),
                    request.getTopicsList(),
                    false,
                    accepted,
                    context.clock().nowMs());
            new PromotionForecast(context.image(), mirror, promotion)
                    .refusal(sourceTopics, findings)
                    .ifPresent(response::setPromotionRefusal);
        }
        return response.build();
    }

    /** Checks in the task of a promotion, which has watched the source's producers and copied the offsets itself. */
    List<MirrorFinding> ofStillSource(Mirror mirror, MirrorLoop loop, Map<String, String> refusedGroups, long limitMs) {
        return check(mirror, loop, limitMs, MirrorComparison::ofRecordsLeftBehind, upkeep -> refusedGroups);
    }

    private List<MirrorFinding> check(
            Mirror mirror,
            MirrorLoop loop,
            long limitMs,
            Function<MirrorComparison, List<MirrorFinding>> producers,
            Function<UpkeepStatus, Map<String, String>> refusedGroups) {
        UpkeepStatus upkeep =
                await(MirrorStatusSnapshot.of(context, mirror.name())).syncStatus();
        List<MirrorFinding> findings = new ArrayList<>();
        CompletableFuture<List<MirrorFinding>> compared = Task.queue(1)
                .supply(() ->
                        compare(mirror, loop, upkeep.getRefusedTopicsMap(), refusedGroups.apply(upkeep), producers));
        try {
            if (!Task.awaitUpTo(limitMs, compared)) {
                throw MirrorFailures.ofSource("it has not answered within " + Amount.ofSeconds(limitMs / 1_000));
            }
            findings.addAll(await(compared));
        } catch (RequestFailedException failure) {
            if (failure.code() == ErrorCode.UNKNOWN_TOPIC) {
                throw failure;
            }
            findings.add(unreachable(failure, upkeep));
            findingsIn(upkeep).stream().filter(this::isRequested).forEach(findings::add);
        }
        MirrorStatusSnapshot status = await(MirrorStatusSnapshot.of(context, mirror.name()));
        findings.addAll(
                new TopicFindings(topics(mirror)).ofCopies(status.partitions()).toList());
        findings.addAll(
                AccessFindings.ofLostWrites(topics(mirror), context.clock().wallMs())
                        .toList());
        findings.sort(Comparator.comparing(finding -> !finding.isSerious()));
        return findings;
    }

    private List<MirrorFinding> compare(
            Mirror mirror,
            MirrorLoop loop,
            Map<String, String> refusedTopics,
            Map<String, String> refusedGroups,
            Function<MirrorComparison, List<MirrorFinding>> producers) {
        SourceClusterClient source = loop.source();
        MirrorTopicSync atSource = MirrorTopicSync.read(context, mirror, source, await(source.view()));
        sourceTopics = Optional.of(atSource.outcome(refusedTopics));
        CheckedTopics topics = topics(mirror);
        for (String name : topics.requested()) {
            if (!topics.links().containsKey(name) && !atSource.plans().containsKey(name)) {
                throw ChangeOverRequest.unknownTopic(mirror.name(), name);
            }
        }
        MirrorComparison comparison = new MirrorComparison(context, topics, source, atSource);
        List<MirrorFinding> findings = new ArrayList<>(comparison.ofTopics(refusedTopics));
        findings.addAll(comparison.ofClients(refusedGroups));
        findings.addAll(comparison.ofSchemas());
        findings.addAll(producers.apply(comparison));
        findings.sort(FindingKind.order());
        return findings;
    }

    /** The mirror's own comparison is about all topics. */
    private boolean isRequested(MirrorFinding finding) {
        return request.getTopicsCount() == 0
                || !finding.kind().startsWith("topic")
                || !Collections.disjoint(finding.subjects(), request.getTopicsList());
    }

    private CheckedTopics topics(Mirror mirror) {
        return CheckedTopics.of(context.image(), mirror, request.getTopicsList());
    }

    private static MirrorFinding unreachable(RequestFailedException failure, UpkeepStatus upkeep) {
        return FindingKind.notCompared(
                FindingKind.SOURCE,
                failure.getMessage(),
                upkeep.hasFindingsAgeMs()
                        ? "if it is gone, go by the other findings, which are from "
                                + Amount.ofSeconds(upkeep.getFindingsAgeMs() / 1_000) + " ago"
                        : "if it is gone, compare the topics, groups and ACLs here with those that your applications need");
    }

    /** Returns the findings in the status that the broker which runs the mirror has sent. */
    static List<MirrorFinding> findingsIn(UpkeepStatus upkeep) {
        return upkeep.getFindingsList().stream()
                .map(sent -> new MirrorFinding(
                        sent.getKind(),
                        sent.getSerious(),
                        List.copyOf(sent.getSubjectsList()),
                        sent.getProblem(),
                        sent.getCure()))
                .toList();
    }

    static List<io.lograft.proto.v1.MirrorFinding> messages(List<MirrorFinding> findings) {
        return findings.stream()
                .map(finding -> io.lograft.proto.v1.MirrorFinding.newBuilder()
                        .setKind(finding.kind())
                        .setSerious(finding.isSerious())
                        .addAllSubjects(finding.subjects())
                        .setProblem(finding.problem())
                        .setCure(finding.cure())
                        .build())
                .toList();
    }
}
