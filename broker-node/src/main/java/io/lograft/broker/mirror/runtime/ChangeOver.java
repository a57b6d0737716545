package io.lograft.broker.mirror.runtime;

import io.lograft.broker.mirror.MirrorException;
import io.lograft.broker.mirror.SourceCluster;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.TopicRules;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CopyStatus;
import io.lograft.proto.v1.EndMirrorRequest;
import io.lograft.proto.v1.EndMirrorResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Makes mirrored topics writable, by a promotion or a failover. Both first stop the copying, and record where it
 * stopped. If this broker dies in between, the topics stay read-only, and the request can be repeated. For one request,
 * whose thread it blocks.
 */
final class ChangeOver {
    private static final long DEFAULT_MS = 60_000;
    private static final long TIMEOUT_MS_MAX = 3_600_000;
    private static final long LOOK_MS = 200;

    /** A source is made read-only only once the copy is this close, so that its producers are not refused for long. */
    private static final long CLOSE_MS = 5_000;

    private static final long SPREAD_MS = 5_000;

    private final MirrorContext context;
    private final EndMirrorRequest request;
    private final Mirror mirror;
    private final long deadlineMs;
    private final List<String> notes = new ArrayList<>();
    private SortedMap<String, TopicId> topics;

    /** The partitions of the topics, as their leaders last reported them. */
    private List<CopyStatus> copies = List.of();

    ChangeOver(MirrorContext context, EndMirrorRequest request) {
        this.context = context;
        this.request = request;
        this.mirror = context.mirror(request.getName());
        this.deadlineMs =
                nowMs() + (request.getTimeoutMs() <= 0 ? DEFAULT_MS : Math.min(request.getTimeoutMs(), TIMEOUT_MS_MAX));
        this.topics = chosen();
    }

    EndMirrorResponse run() throws InterruptedException {
        if (topics.isEmpty()) {
            notes.add("no topic was read-only any more");
        } else if (request.getFailover()) {
            failOver();
        } else {
            promote();
        }
        TopicLink.State state = request.getFailover() ? TopicLink.State.FAILED_OVER : TopicLink.State.PROMOTED;
        Map<String, List<Long>> ends = copies.stream()
                .collect(Collectors.groupingBy(
                        CopyStatus::getTopic, Collectors.mapping(CopyStatus::getEndOffset, Collectors.toList())));
        context.changeAll(topics.entrySet().stream()
                .map(topic ->
                        new MirrorChange.Advance(topic.getValue(), state, ends.getOrDefault(topic.getKey(), List.of())))
                .toList());
        if (request.getTopicsCount() == 0) {
            context.change(new MirrorChange.Switch(mirror.name(), Mirror.State.ENDED));
        }
        awaitLeaders();
        return EndMirrorResponse.newBuilder()
                .addAllPartitions(copies.stream()
                        .map(copy -> copy.toBuilder().setState(state.word()).build())
                        .toList())
                .addAllNotes(notes)
                .build();
    }

    /** The topics of the request that are still read-only. */
    private SortedMap<String, TopicId> chosen() {
        ClusterImage image = context.image();
        SortedMap<String, TopicLink> links = new TreeMap<>();
        image.mirrors()
                .linksOf(mirror.name())
                .forEach(link ->
                        links.put(image.topic(link.topic()).orElseThrow().name(), link));
        for (String name : request.getTopicsList()) {
            if (!links.containsKey(name)) {
                throw new MirrorException(
                        ErrorCode.UNKNOWN_TOPIC,
                        "mirror " + mirror.name() + " has no topic '" + TopicRules.abbreviate(name) + "'");
            }
        }
        SortedMap<String, TopicId> chosen = new TreeMap<>();
        links.forEach((name, link) -> {
            if (link.isReadOnly()
                    && (request.getTopicsCount() == 0 || request.getTopicsList().contains(name))) {
                chosen.put(name, link.topic());
            }
        });
        return chosen;
    }

    private void failOver() throws InterruptedException {
        advance(TopicLink.State.STOPPING);
        await(this::notStopped);
        notes.add("the source was not asked. What it accepted after the end offsets is missing here, and a transaction"
                + " may be here only in part");
    }

    private void promote() throws InterruptedException {
        if (mirror.state() != Mirror.State.RUNNING) {
            throw new MirrorException(
                    ErrorCode.UNSAFE_CHANGE, "mirror " + mirror.name() + " is paused; resume it first");
        }
        try (SourceCluster source = context.sources().apply(mirror.source())) {
            TopicSync sync = new TopicSync(context, mirror, source, source.await(source.view()));
            notes.addAll(sync.notes(sync.apply()));
            topics = chosen();
            checkNoneLeftOut(sync);
            advance(TopicLink.State.MIRRORING);
            await(this::notClose);
            SourceStandstill standstill = new SourceStandstill(source, topics.keySet());
            try {
                notes.addAll(standstill.freeze());
                await(() -> standstill.look(nowMs()).or(() -> notReached(standstill)));
                advance(TopicLink.State.STOPPING);
                await(this::notStopped);
                await(() -> copyOffsets(source));
                checkNoneLeftOut(new TopicSync(context, mirror, source, source.await(source.view())));
                // A producer may have written while the copy stopped.
                standstill.look(nowMs()).or(() -> notReached(standstill)).ifPresent(obstacle -> {
                    throw refusal(obstacle);
                });
            } catch (MirrorException failed) {
                List<String> frozen = standstill.thaw();
                advance(TopicLink.State.MIRRORING);
                throw frozen.isEmpty()
                        ? failed
                        : new MirrorException(
                                failed.code(),
                                failed.getMessage() + ". These topics may still have read.only=true at the source: "
                                        + Amount.some(frozen));
            }
        }
    }

    /** A topic could not be created here, or is newer than the request. An ended mirror would never copy it. */
    private void checkNoneLeftOut(TopicSync sync) {
        List<String> left = sync.copiedBesides(topics.keySet());
        if (request.getTopicsCount() == 0 && !left.isEmpty()) {
            throw refusal("these topics of the source are not mirrored yet: " + Amount.some(left)
                    + ". See \"lograft mirror describe\" and try again, or name the other topics with --topic");
        }
    }

    private Optional<String> notClose() {
        survey();
        return copies.stream()
                .filter(copy ->
                        !copy.getState().equals(CopyStates.MIRRORING) || copy.getLagMs() > CLOSE_MS + throttlePauseMs())
                .findFirst()
                .map(copy -> copy.getState().equals(CopyStates.MIRRORING)
                        ? CopyStates.partition(copy) + " is " + Amount.ofSeconds(copy.getLagMs() / 1_000)
                                + " behind the source"
                        : described(copy));
    }

    /** A throttled mirror pauses after each large batch. */
    private long throttlePauseMs() {
        return mirror.throttleBytesPerSecond() > 0 ? CLOSE_MS : 0;
    }

    private Optional<String> notReached(SourceStandstill standstill) {
        survey();
        List<TopicPartition> behind = standstill.behind(copies);
        return behind.isEmpty()
                ? Optional.empty()
                : Optional.of("the copy has not reached the source's end in " + Amount.some(behind));
    }

    private Optional<String> notStopped() {
        boolean isCurrent = survey();
        return copies.stream()
                .filter(copy -> !copy.getState().equals(CopyStates.STOPPED))
                .findFirst()
                .map(ChangeOver::described)
                .or(() -> isCurrent
                        ? Optional.empty()
                        : Optional.of("a broker here does not answer, or is behind the metadata"));
    }

    private Optional<String> copyOffsets(SourceCluster source) {
        OffsetSync.Outcome outcome = new OffsetSync(context, mirror).copy(source, copies);
        notes.addAll(outcome.notes());
        if (!outcome.activeAtSource().isEmpty()) {
            notes.add("what these groups commit at the source from now on is not copied: "
                    + Amount.some(outcome.activeAtSource()));
        }
        return Optional.empty();
    }

    /** Returns whether all reports follow from the newest metadata. */
    private boolean survey() {
        MirrorSurvey survey = MirrorSurvey.of(context, mirror.name());
        copies = survey.ofTopics(topics.keySet());
        ClusterImage image = context.image();
        for (Map.Entry<String, TopicId> topic :
                request.getFailover() ? Set.<Map.Entry<String, TopicId>>of() : topics.entrySet()) {
            image.mirrors()
                    .link(topic.getValue())
                    .ifPresent(link -> link.findings().failures().forEach((partition, reason) -> {
                        throw refusal(topic.getKey() + "-" + partition + " has failed: " + reason);
                    }));
        }
        return survey.isCurrent();
    }

    /** Kafka's producers do not retry a refusal, so the answer waits a moment until the leaders know. */
    private void awaitLeaders() throws InterruptedException {
        long untilMs = nowMs() + SPREAD_MS;
        while (!MirrorSurvey.of(context, mirror.name()).isCurrent() && nowMs() < untilMs) {
            TimeUnit.MILLISECONDS.sleep(LOOK_MS);
        }
    }

    /** Repeats the step until it names no obstacle. Trouble that may pass is an obstacle too. */
    private void await(Supplier<Optional<String>> step) throws InterruptedException {
        while (true) {
            Optional<String> obstacle;
            try {
                obstacle = step.get();
            } catch (MirrorException trouble) {
                if (trouble.code() != ErrorCode.MIRROR_SOURCE_FAILED
                        && !trouble.code().isRetriable()) {
                    throw trouble;
                }
                obstacle = Optional.of(trouble.getMessage());
            }
            if (obstacle.isEmpty()) {
                return;
            }
            if (nowMs() >= deadlineMs) {
                throw refusal(obstacle.get());
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_MS);
        }
    }

    private void advance(TopicLink.State state) {
        context.changeAll(topics.values().stream()
                .map(id -> new MirrorChange.Advance(id, state, List.of()))
                .toList());
    }

    private static String described(CopyStatus copy) {
        return CopyStates.partition(copy) + " is " + copy.getState()
                + (copy.getNote().isEmpty() ? "" : ": " + copy.getNote());
    }

    private MirrorException refusal(String obstacle) {
        return new MirrorException(
                ErrorCode.UNSAFE_CHANGE,
                "no topic of mirror " + mirror.name() + " was made writable, because " + obstacle);
    }

    private long nowMs() {
        return context.clock().nowMs();
    }
}
