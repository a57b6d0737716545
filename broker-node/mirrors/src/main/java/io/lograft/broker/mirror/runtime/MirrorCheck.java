package io.lograft.broker.mirror.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Task;
import io.lograft.broker.mirror.ChangeOverActions.Problem;
import io.lograft.broker.mirror.ChangeOverRequest;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.check.AccessFindings;
import io.lograft.broker.mirror.check.ChangeOverFinding;
import io.lograft.broker.mirror.check.CheckedTopics;
import io.lograft.broker.mirror.check.TopicFindings;
import io.lograft.metadata.command.Mirror;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.CheckMirrorRequest;
import io.lograft.proto.v1.CheckMirrorResponse;
import io.lograft.proto.v1.MirrorFinding;
import io.lograft.proto.v1.UpkeepStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Serves one request to check a mirror. If the source does not answer, it returns what the mirror found when it last
 * compared the clusters by itself. It blocks the request's thread, which serves as the loop of its task.
 */
record MirrorCheck(MirrorContext context, CheckMirrorRequest request) {
    /** A failover must not wait long for a source that is gone. */
    private static final long QUICK_MS = 3_000;

    private static final long THOROUGH_MS = 90_000;
    private static final String SOURCE = "source";

    CheckMirrorResponse run() {
        Mirror mirror = context.metadata().mirror(request.getName());
        long limitMs = request.getQuick() ? QUICK_MS : THOROUGH_MS;
        Function<MirrorComparison, List<ChangeOverFinding>> producers =
                request.getQuick() ? comparison -> List.of() : MirrorComparison::ofProducers;
        return CheckMirrorResponse.newBuilder()
                .addAllFindings(MirrorTaskLoop.runHere(
                        context,
                        mirror,
                        loop -> check(mirror, loop, limitMs, producers, UpkeepStatus::getRefusedGroupsMap)))
                .build();
    }

    /** Checks in the task of a promotion, which has watched the source's producers and copied the offsets itself. */
    List<MirrorFinding> ofStillSource(Mirror mirror, MirrorLoop loop, Map<String, String> refusedGroups, long limitMs) {
        return check(mirror, loop, limitMs, MirrorComparison::ofRecordsLeftBehind, upkeep -> refusedGroups);
    }

    /** Returns what these findings mean for a change-over. */
    static List<Problem> problemsIn(List<MirrorFinding> findings) {
        return findings.stream()
                .map(finding -> new Problem(
                        finding.getKind(),
                        finding.getProblem() + "; " + finding.getCure(),
                        effectOf(finding),
                        mayLackSchemas(finding)))
                .toList();
    }

    private static Problem.Effect effectOf(MirrorFinding finding) {
        if (is(finding, ChangeOverFinding.Kind.NOT_COMPARED)) {
            return Problem.Effect.CHECK_AGAIN;
        }
        return finding.getSerious() ? Problem.Effect.REFUSE : Problem.Effect.CONTINUE;
    }

    /** Returns true if the finding leaves open whether the built-in registry has all schemas of the source. */
    private static boolean mayLackSchemas(MirrorFinding finding) {
        return is(finding, ChangeOverFinding.Kind.SCHEMAS_NOT_COPIED)
                || is(finding, ChangeOverFinding.Kind.SCHEMAS_IN_TOPIC)
                || (is(finding, ChangeOverFinding.Kind.NOT_COMPARED)
                        && !Collections.disjoint(finding.getSubjectsList(), List.of(SOURCE, MirrorComparison.SCHEMAS)));
    }

    private static boolean is(MirrorFinding finding, ChangeOverFinding.Kind kind) {
        return finding.getKind().equals(kind.word());
    }

    private List<MirrorFinding> check(
            Mirror mirror,
            MirrorLoop loop,
            long limitMs,
            Function<MirrorComparison, List<ChangeOverFinding>> producers,
            Function<UpkeepStatus, Map<String, String>> refusedGroups) {
        UpkeepStatus upkeep =
                await(MirrorStatusSnapshot.of(context, mirror.name())).syncStatus();
        List<MirrorFinding> findings = new ArrayList<>();
        CompletableFuture<List<ChangeOverFinding>> compared = Task.queue(1)
                .supply(() ->
                        compare(mirror, loop, upkeep.getRefusedTopicsMap(), refusedGroups.apply(upkeep), producers));
        try {
            if (!Task.awaitUpTo(limitMs, compared)) {
                throw MirrorFailures.ofSource("it has not answered within " + Amount.ofSeconds(limitMs / 1_000));
            }
            findings.addAll(messages(await(compared)));
        } catch (RequestFailedException failure) {
            if (failure.code() == ErrorCode.UNKNOWN_TOPIC) {
                throw failure;
            }
            findings.add(message(unreachable(failure, upkeep)));
            upkeep.getFindingsList().stream().filter(this::isRequested).forEach(findings::add);
        }
        MirrorStatusSnapshot status = await(MirrorStatusSnapshot.of(context, mirror.name()));
        findings.addAll(messages(
                new TopicFindings(topics(mirror)).ofCopies(status.copies()).toList()));
        findings.addAll(messages(
                AccessFindings.ofLostWrites(topics(mirror), context.clock().wallMs())
                        .toList()));
        findings.sort(Comparator.comparing(finding -> !finding.getSerious()));
        return findings;
    }

    private List<ChangeOverFinding> compare(
            Mirror mirror,
            MirrorLoop loop,
            Map<String, String> refusedTopics,
            Map<String, String> refusedGroups,
            Function<MirrorComparison, List<ChangeOverFinding>> producers) {
        SourceClusterClient source = loop.source();
        MirrorTopicSync atSource = MirrorTopicSync.read(context, mirror, source, await(source.view()));
        CheckedTopics topics = topics(mirror);
        for (String name : topics.requested()) {
            if (!topics.links().containsKey(name) && !atSource.plans().containsKey(name)) {
                throw ChangeOverRequest.unknownTopic(mirror.name(), name);
            }
        }
        MirrorComparison comparison = new MirrorComparison(context, topics, source, atSource);
        List<ChangeOverFinding> findings = new ArrayList<>(comparison.ofTopics(refusedTopics));
        findings.addAll(comparison.ofClients(refusedGroups));
        findings.addAll(comparison.ofSchemas());
        findings.addAll(producers.apply(comparison));
        findings.sort(Comparator.comparing(ChangeOverFinding::kind));
        return findings;
    }

    /** The mirror's own comparison is about all topics. */
    private boolean isRequested(MirrorFinding finding) {
        return request.getTopicsCount() == 0
                || !finding.getKind().startsWith("topic")
                || !Collections.disjoint(finding.getSubjectsList(), request.getTopicsList());
    }

    private CheckedTopics topics(Mirror mirror) {
        return CheckedTopics.of(context.image(), mirror, request.getTopicsList());
    }

    private static ChangeOverFinding unreachable(RequestFailedException failure, UpkeepStatus upkeep) {
        return ChangeOverFinding.notCompared(
                SOURCE,
                failure.getMessage(),
                upkeep.hasFindingsAgeMs()
                        ? "if it is gone, go by the other findings, which are from "
                                + Amount.ofSeconds(upkeep.getFindingsAgeMs() / 1_000) + " ago"
                        : "if it is gone, compare the topics, groups and ACLs here with those that your applications need");
    }

    static List<MirrorFinding> messages(List<ChangeOverFinding> findings) {
        return findings.stream().map(MirrorCheck::message).toList();
    }

    private static MirrorFinding message(ChangeOverFinding finding) {
        return MirrorFinding.newBuilder()
                .setKind(finding.kind().word())
                .setSerious(finding.kind().isSerious())
                .addAllSubjects(finding.subjects())
                .setProblem(finding.problem())
                .setCure(finding.cure())
                .build();
    }
}
