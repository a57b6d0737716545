package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Task;
import io.lograft.broker.mirror.ChangeOverRequest;
import io.lograft.broker.mirror.FailoverGroupRewind;
import io.lograft.broker.mirror.FailoverGroupsAtRisk;
import io.lograft.broker.mirror.FindingKind;
import io.lograft.broker.mirror.MirrorChangeOver;
import io.lograft.broker.mirror.MirrorChangeOverUndo;
import io.lograft.broker.mirror.MirrorLocalOffsets;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.EarliestResetPeriod;
import io.lograft.metadata.setting.StreamsChangelogs;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.ShellCommand;
import io.lograft.proto.v1.CopyStatus;
import io.lograft.proto.v1.EndMirrorRequest;
import io.lograft.proto.v1.EndMirrorResponse;
import io.lograft.proto.v1.UpkeepStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the operations that make mirrored topics writable (a planned promotion, or a failover) when an operator
 * requests one at this broker. It also rolls back abandoned attempts. Thread-safe.
 */
final class MirrorChangeOverService {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorChangeOverService.class);
    private static final String LOOP_NAME = "mirror-change-over";
    private static final long DEFAULT_MS = 60_000;
    private static final long TIMEOUT_MS_MAX = 3_600_000;
    private static final long UNDO_PAUSE_MS = 1_000;

    private record Running(String mirror, MirrorLoop loop, ClusterChangeOverActions actions) {}

    private final MirrorContext context;
    private final Consumer<MirrorLoop> starter;
    private final List<Running> running = new ArrayList<>();
    private boolean isClosed;

    MirrorChangeOverService(MirrorContext context, Consumer<MirrorLoop> starter) {
        this.context = context;
        this.starter = starter;
    }

    /** Throws {@link RequestFailedException} for a request that cannot work. The future fails with one too. */
    CompletableFuture<EndMirrorResponse> serve(EndMirrorRequest wireRequest) {
        ChangeOverRequest request = requestOf(wireRequest);
        Mirror mirror = context.metadata().mirror(wireRequest.getName());
        MirrorTaskLoop task = new MirrorTaskLoop(context, LOOP_NAME, mirror);
        ClusterChangeOverActions actions = new ClusterChangeOverActions(context, mirror, task.loop());
        MirrorChangeOver changeOver = new MirrorChangeOver(
                actions, request, attemptId(), context.metadata().self());
        return start(mirror, task, actions, changeOver::run)
                .thenApply(outcome -> response(request, outcome, actions.statusBeforeLastChange()));
    }

    /** Tells which groups a request would name if it completed with the offsets that are here now. It changes nothing, and blocks. */
    EndMirrorResponse plan(EndMirrorRequest wireRequest) {
        ChangeOverRequest request = requestOf(wireRequest);
        SortedSet<String> topics = request.topicsIn(context.image(), link -> true);
        request.topics().stream()
                .filter(name -> !topics.contains(name))
                .findFirst()
                .ifPresent(name -> {
                    throw request.unknownTopic(name);
                });
        MirrorLocalOffsets here = topics.isEmpty()
                ? MirrorLocalOffsets.NONE
                : MirrorTaskLoop.runHere(
                        context,
                        context.metadata().mirror(request.mirror()),
                        loop -> new MirrorLocalOffsetReader(context, topics).read());
        EndMirrorResponse.Builder response = EndMirrorResponse.newBuilder();
        ClusterImage image = context.image();
        Set<String> failedOver =
                request.topicsIn(image, link -> request.isFailover() && link.state() != TopicLink.State.PROMOTED);
        FailoverGroupRewind.Result rewound = FailoverGroupRewind.plan(image, request.mirror(), failedOver, here);
        response.addAllNotes(rewound.notes());
        Set<String> reset = image.supports(Feature.EARLIEST_RESET) ? failedOver : Set.of();
        nameGroups(request, failedOver, here, rewound.safeGroups(), reset::contains, response);
        return response.build();
    }

    private ChangeOverRequest requestOf(EndMirrorRequest wireRequest) {
        long timeoutMs =
                wireRequest.getTimeoutMs() <= 0 ? DEFAULT_MS : Math.min(wireRequest.getTimeoutMs(), TIMEOUT_MS_MAX);
        return new ChangeOverRequest(
                wireRequest.getName(),
                wireRequest.getTopicsList(),
                wireRequest.getFailover(),
                acceptedOf(wireRequest.getAcceptedFindingsList()),
                context.clock().nowMs() + timeoutMs);
    }

    /** Throws {@link RequestFailedException} if one of these kinds of findings cannot be accepted. */
    static Set<String> acceptedOf(List<String> kinds) {
        List<String> acceptable = Stream.of(FindingKind.values())
                .filter(FindingKind::canBeAccepted)
                .map(FindingKind::word)
                .toList();
        if (!acceptable.containsAll(kinds)) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_REQUEST,
                    "only these kinds of findings can be accepted: " + String.join(", ", acceptable));
        }
        return Set.copyOf(kinds);
    }

    /** Starts the undo of abandoned attempts. Call it for each new image. */
    synchronized void undoAbandoned() {
        running.removeIf(run -> run.loop().isClosed());
        ClusterImage image = context.image();
        for (Mirror mirror : isClosed ? List.<Mirror>of() : image.mirrors().all()) {
            MirrorProgress progress = image.mirrors().progress(mirror.name());
            if (MirrorChangeOverUndo.isDueAt(context.metadata().self(), progress, image)
                    && running.stream().noneMatch(run -> run.mirror().equals(mirror.name()))) {
                LOG.info("undoing an unfinished promotion or failover of mirror {}", mirror.name());
                undo(mirror, progress);
            }
        }
    }

    private void undo(Mirror mirror, MirrorProgress progress) {
        MirrorTaskLoop task = new MirrorTaskLoop(context, LOOP_NAME, mirror);
        ClusterChangeOverActions actions = new ClusterChangeOverActions(context, mirror, task.loop());
        long id = attemptId();
        start(mirror, task, actions, () -> {
            Task.sleep(UNDO_PAUSE_MS);
            MirrorChangeOverUndo.ofAbandoned(
                    actions, progress, id, context.metadata().self());
            return null;
        });
    }

    private synchronized <T> CompletableFuture<T> start(
            Mirror mirror, MirrorTaskLoop task, ClusterChangeOverActions actions, Supplier<T> procedure) {
        running.add(new Running(mirror.name(), task.loop(), actions));
        // The run may leave its attempt behind, and no new image need follow.
        CompletableFuture<T> outcome = task.supply(procedure).whenComplete((done, failure) -> undoAbandoned());
        if (isClosed) {
            task.loop().close();
        }
        starter.accept(task.loop());
        return outcome;
    }

    /** Returns what this broker's change-over of the mirror waits for, if it runs one. */
    synchronized Optional<String> waitsFor(String mirror) {
        return running.stream()
                .filter(run -> run.mirror().equals(mirror) && !run.loop().isClosed())
                .map(run -> run.actions().waitsFor())
                .filter(reason -> !reason.isEmpty())
                .findFirst();
    }

    private long attemptId() {
        return context.random().getAsLong() | 1;
    }

    private EndMirrorResponse response(
            ChangeOverRequest request, MirrorChangeOver.Outcome outcome, Optional<MirrorStatusSnapshot> status) {
        EndMirrorResponse.Builder response = EndMirrorResponse.newBuilder().addAllNotes(outcome.notes());
        boolean equalsSource = MirrorStatusSnapshot.equalsSource(context.image(), request.mirror(), request.goal());
        for (CopyStatus copy : status.map(MirrorStatusSnapshot::partitions).orElse(List.of())) {
            if (outcome.topics().contains(copy.getTopic())) {
                response.addPartitions(
                        copy.toBuilder().setState(request.goal().word()).setNote(equalsSource ? "" : copy.getNote()));
            }
        }
        if (request.isFailover() && !outcome.topics().isEmpty()) {
            response.addAllNotes(notesOnOffsets(status.orElseThrow().syncStatus()));
        }
        Set<String> writable = request.topicsIn(context.image(), link -> !link.isReadOnly());
        Optional<EarliestResetPeriod> reset = context.image()
                .earliestReset(context.clock().wallMs())
                .filter(period -> writable.stream().anyMatch(period::covers));
        reset.ifPresent(period -> response.addNotes(period.note()));
        nameGroups(
                request,
                request.topicsIn(
                        context.image(), link -> request.isFailover() && link.state() == TopicLink.State.FAILED_OVER),
                outcome.groups(),
                outcome.safeGroups(),
                topic -> reset.filter(period -> period.covers(topic)).isPresent(),
                response);
        return response.build();
    }

    private static List<String> notesOnOffsets(UpkeepStatus syncStatus) {
        if (!syncStatus.hasOffsetsAgeMs() || syncStatus.getGroupCount() == 0) {
            return List.of();
        }
        return List.of("the offsets of " + Amount.of(syncStatus.getGroupCount(), "group") + " are from "
                + Amount.ofSeconds(syncStatus.getOffsetsAgeMs() / 1_000)
                + " ago, so consumers read again what they have read since");
    }

    /**
     * Names the groups that lack records, and those that only the operator can rewind. All of it follows from stored state,
     * so a command that is repeated after a lost answer names them again.
     *
     * @param isReset tests whether a topic's readers get the first record if that of their copied offset is deleted
     */
    private void nameGroups(
            ChangeOverRequest request,
            Set<String> failedOver,
            MirrorLocalOffsets here,
            Set<String> safeGroups,
            Predicate<String> isReset,
            EndMirrorResponse.Builder response) {
        ClusterImage image = context.image();
        response.addAllNotes(StreamsChangelogs.notes(
                failedOver.stream()
                        .filter(topic -> makesApplicationWait(image, topic))
                        .toList(),
                here.offsets().stream().map(offset -> offset.group().name()).collect(Collectors.toSet())));
        FailoverGroupsAtRisk atRisk = new FailoverGroupsAtRisk();
        image.mirrors()
                .progress(request.mirror())
                .groupsAtRisk()
                .forEach((group, entries) -> entries.stream()
                        .filter(entry ->
                                !safeGroups.contains(group) && failedOver.contains(FailoverGroupsAtRisk.topicOf(entry)))
                        .forEach(entry -> atRisk.add(group, List.of(entry))));
        here.losses(image, request.mirror(), failedOver).forEach((group, loss) -> {
            response.addSkippedRecordsBuilder()
                    .setGroup(group)
                    .setRecordCount(loss.recordCount())
                    .addAllTopics(loss.topics());
            atRisk.addMissing(
                    group,
                    loss.belowStart().stream()
                            .filter(partition -> !isReset.test(partition.topic()))
                            .toList(),
                    image);
        });
        if (response.getSkippedRecordsCount() > 0) {
            response.addNotes(
                    "a group that had stopped or fallen behind may have lacked its deleted records before, also at the source");
        }
        atRisk.byGroup()
                .forEach((group, topics) -> response.addGroupsAtRiskBuilder()
                        .setGroup(group)
                        .addAllTopics(topics)
                        .setCommand(rewind(group, topics)));
        if (response.getGroupsAtRiskCount() == FailoverGroupsAtRisk.GROUPS_MAX) {
            response.addNotes("only the first " + FailoverGroupsAtRisk.GROUPS_MAX + " groups at risk are named");
        }
    }

    /** Returns true if the topic is an unconfirmed changelog, or becomes one when it fails over. */
    private static boolean makesApplicationWait(ClusterImage image, String name) {
        return image.supports(Feature.UNCONFIRMED_CHANGELOGS)
                && StreamsChangelogs.isChangelog(name)
                && image.topic(name)
                        .filter(topic -> StreamsChangelogs.isUnconfirmed(topic.configs())
                                || image.mirrors().readOnlyLink(topic.id()).isPresent())
                        .isPresent();
    }

    private static String rewind(String group, List<String> topics) {
        ShellCommand reset = ShellCommand.lograft("group reset-offsets").argument(group);
        for (String topic : topics) {
            reset = reset.option("--topic=", topic);
        }
        return reset.flag("--to-earliest").flag("--execute").toString();
    }

    synchronized void close() {
        isClosed = true;
        running.forEach(run -> run.loop().close());
    }
}
