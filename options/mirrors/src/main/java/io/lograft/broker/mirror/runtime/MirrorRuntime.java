package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.metrics.MetricFamily;
import io.lograft.broker.mirror.MirrorCopies;
import io.lograft.broker.mirror.MirrorNameFilter;
import io.lograft.metadata.command.FollowedAccess;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.AlterMirrorRequest;
import io.lograft.proto.v1.CheckMirrorRequest;
import io.lograft.proto.v1.CheckMirrorResponse;
import io.lograft.proto.v1.CopyStatus;
import io.lograft.proto.v1.CreateMirrorRequest;
import io.lograft.proto.v1.CreateMirrorResponse;
import io.lograft.proto.v1.EndMirrorRequest;
import io.lograft.proto.v1.EndMirrorResponse;
import io.lograft.proto.v1.MirrorAccess;
import io.lograft.proto.v1.MirrorOptions;
import io.lograft.proto.v1.MirrorStatus;
import io.lograft.proto.v1.ReportCopiesResponse;
import io.lograft.proto.v1.UpkeepStatus;
import io.lograft.proto.v1.VerifyMirrorRequest;
import io.lograft.proto.v1.VerifyMirrorResponse;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Starts and stops the threads of this broker's mirrors (which copy topics from other clusters) as the metadata change,
 * and serves the operators' requests. Safe for use by several threads. The methods for requests block, and throw
 * {@link RequestFailedException}.
 */
public final class MirrorRuntime implements AutoCloseable {
    private final MirrorContext context;
    private final Consumer<MirrorLoop> starter;
    private final MirrorChangeOverService changeOvers;

    /** By {@link Mirror#identity}, so that a mirror that was deleted and created again gets new threads. */
    private final Map<Mirror, MirrorFetcher> fetchers = new ConcurrentHashMap<>();

    private final Map<Mirror, MirrorMetadataSyncer> syncers = new ConcurrentHashMap<>();
    private final Map<Mirror, MirrorHoldReleaser> releasers = new ConcurrentHashMap<>();
    private boolean isClosed;

    private MirrorRuntime(MirrorContext context, Function<MirrorRuntime, Consumer<MirrorLoop>> starter) {
        this.context = context;
        this.starter = starter.apply(this);
        this.changeOvers = new MirrorChangeOverService(context, this.starter);
    }

    /** Each loop gets a thread of its own. */
    public static MirrorRuntime onThreads(MirrorContext context, Consumer<Throwable> fatal) {
        return new MirrorRuntime(
                context,
                runtime -> loop -> Thread.ofPlatform()
                        .name(loop.name())
                        .daemon()
                        .uncaughtExceptionHandler((thread, failure) -> runtime.failed(failure, fatal))
                        .start(loop));
    }

    /**
     * Creates a runtime that starts no threads, for use with virtual time. {@code starter} must call
     * {@link MirrorLoop#turn} on each loop until that loop ends.
     */
    public static MirrorRuntime withoutThreads(MirrorContext context, Consumer<MirrorLoop> starter) {
        return new MirrorRuntime(context, runtime -> starter);
    }

    /** Starts and stops mirror threads to match the metadata. Call it for each new image. */
    public synchronized void follow(ClusterImage image) {
        if (isClosed || (image.mirrors().all().isEmpty() && fetchers.isEmpty() && releasers.isEmpty())) {
            return;
        }
        boolean runsSync = image.isTaskOwner(context.metadata().self());
        Set<Mirror> open = image.mirrors().all().stream()
                .filter(mirror -> mirror.state() != Mirror.State.ENDED)
                .map(Mirror::identity)
                .collect(Collectors.toSet());
        Set<Mirror> synced = image.mirrors().all().stream()
                .filter(mirror -> runsSync && mirror.state() == Mirror.State.RUNNING)
                .map(Mirror::identity)
                .collect(Collectors.toSet());
        retain(fetchers, open, MirrorFetcher::loop);
        retain(syncers, synced, MirrorMetadataSyncer::loop);
        for (Mirror mirror : open) {
            if (!fetchers.containsKey(mirror)) {
                fetchers.put(mirror, new MirrorFetcher(context, mirror));
                starter.accept(fetchers.get(mirror).loop());
            }
            if (synced.contains(mirror) && !syncers.containsKey(mirror)) {
                syncers.put(mirror, new MirrorMetadataSyncer(context, mirror));
                starter.accept(syncers.get(mirror).loop());
            }
        }
        Set<Mirror> releasing = image.mirrors().all().stream()
                .filter(mirror -> runsSync
                        && image.mirrors().linksOf(mirror.name()).stream().anyMatch(TopicLink::awaitsGroups))
                .map(Mirror::identity)
                .collect(Collectors.toSet());
        retain(releasers, releasing, MirrorHoldReleaser::loop);
        for (Mirror mirror : releasing) {
            if (!releasers.containsKey(mirror)) {
                releasers.put(mirror, new MirrorHoldReleaser(context, mirror));
                starter.accept(releasers.get(mirror).loop());
            }
        }
        changeOvers.undoAbandoned();
    }

    private static <T> void retain(Map<Mirror, T> running, Set<Mirror> wanted, Function<T, MirrorLoop> loop) {
        List.copyOf(running.keySet()).stream()
                .filter(mirror -> !wanted.contains(mirror))
                .forEach(mirror -> loop.apply(running.remove(mirror)).close());
    }

    /** A thread that is still at work while the broker stops finds the broker's other parts closed. */
    private void failed(Throwable failure, Consumer<Throwable> fatal) {
        synchronized (this) {
            if (isClosed) {
                return;
            }
        }
        fatal.accept(failure);
    }

    /** {@code alterAccess} changes ACLs and users in the caller's name. */
    public CreateMirrorResponse create(
            CreateMirrorRequest request, Function<MetadataCommand.AlterAccess, MetadataCommandReply> alterAccess) {
        return new CreateMirrorHandler(context, request, alterAccess).run();
    }

    /** Describes the named mirror, or all mirrors if the name is empty. */
    public List<MirrorStatus> describe(String name) {
        return (name.isEmpty()
                        ? context.image().mirrors().all()
                        : List.of(context.metadata().mirror(name)))
                .stream().map(this::status).toList();
    }

    private MirrorStatus status(Mirror mirror) {
        MirrorStatusSnapshot collected = MirrorContext.await(MirrorStatusSnapshot.of(context, mirror.name()));
        UpkeepStatus.Builder sync = UpkeepStatus.newBuilder();
        context.image()
                .mirrors()
                .progress(mirror.name())
                .attempt()
                .map(MirrorRuntime::note)
                .ifPresent(sync::addNotes);
        return MirrorStatus.newBuilder()
                .setName(mirror.name())
                .setOptions(MirrorOptions.newBuilder()
                        .setSource(mirror.source().address())
                        .setConfigFile(mirror.source().configFile())
                        .addAllTopics(mirror.selection().topics())
                        .addAllExcludedTopics(mirror.selection().excludedTopics())
                        .addAllGroups(mirror.selection().groups())
                        .setThrottleBytesPerSecond(mirror.throttleBytesPerSecond())
                        .setKeep(mirror.keepsRecords())
                        .setSchemaRegistryUrl(mirror.source().registryUrl()))
                .setState(mirror.state().name().toLowerCase(Locale.ROOT))
                .setAccess(MirrorAccess.valueOf("MIRROR_ACCESS_"
                        + context.image()
                                .mirrors()
                                .progress(mirror.name())
                                .access()
                                .scope()))
                .addAllPartitions(collected.partitions())
                .setUpkeep(sync.mergeFrom(collected.syncStatus())
                        .clearFindings()
                        .clearFindingsAgeMs()
                        .clearRefusedGroups()
                        .clearRefusedTopics())
                .build();
    }

    private static String note(MirrorProgress.Attempt attempt) {
        String activity = attempt.step() == MirrorProgress.Step.UNDOING
                ? "an unfinished promotion or failover is being undone by broker "
                : "a promotion or failover is in progress at broker ";
        return activity
                + attempt.broker()
                + (attempt.frozen().isEmpty()
                        ? ""
                        : ". These topics may have read.only=true at the source: "
                                + Amount.some(List.copyOf(attempt.frozen())));
    }

    public void alter(AlterMirrorRequest request) {
        Mirror mirror = context.metadata().mirror(request.getName());
        String name = mirror.name();
        MirrorContext.await(context.metadata()
                .change(
                        switch (request.getAction()) {
                            case MIRROR_ACTION_PAUSE -> new MirrorChange.Switch(name, Mirror.State.PAUSED);
                            case MIRROR_ACTION_RESUME -> new MirrorChange.Switch(name, Mirror.State.RUNNING);
                            case MIRROR_ACTION_DELETE -> new MirrorChange.Remove(name);
                            case MIRROR_ACTION_THROTTLE ->
                                new MirrorChange.SetThrottle(name, request.getThrottleBytesPerSecond());
                            case MIRROR_ACTION_ACCESS ->
                                new MirrorChange.FollowAccess(mirror, readableScope(mirror, request.getAccess()));
                            case MIRROR_ACTION_SELECT -> selection(mirror, request);
                            case MIRROR_ACTION_UNSPECIFIED, UNRECOGNIZED ->
                                throw new RequestFailedException(
                                        ErrorCode.INVALID_REQUEST, "the request names no known action");
                        }));
    }

    /** Throws for a pattern that is not valid, which the controller must never get, and for a name that stays excluded. */
    private static MirrorChange selection(Mirror mirror, AlterMirrorRequest request) {
        Mirror.Selection added = MirrorNameFilter.withListsSplit(
                new Mirror.Selection(request.getIncludedTopicsList(), request.getExcludedTopicsList(), List.of()));
        new MirrorNameFilter(mirror.selection().with(added.topics(), added.excludedTopics()))
                .requireNotExcluded(added.topics());
        return new MirrorChange.Select(mirror.name(), added.topics(), added.excludedTopics());
    }

    /** Throws unless the source tells what the scope needs. */
    private FollowedAccess.Scope readableScope(Mirror mirror, MirrorAccess access) {
        FollowedAccess.Scope scope = switch (access) {
            case MIRROR_ACCESS_NONE -> FollowedAccess.Scope.NONE;
            case MIRROR_ACCESS_ACLS -> FollowedAccess.Scope.ACLS;
            case MIRROR_ACCESS_USERS -> FollowedAccess.Scope.USERS;
            case MIRROR_ACCESS_UNSPECIFIED, UNRECOGNIZED ->
                throw new RequestFailedException(ErrorCode.INVALID_REQUEST, "the request names no known access");
        };
        if (scope == FollowedAccess.Scope.NONE) {
            return scope;
        }
        return MirrorTaskLoop.runHere(
                context,
                mirror,
                loop -> MirrorAclSync.read(context, mirror, loop.source(), scope)
                        .scope());
    }

    public EndMirrorResponse end(EndMirrorRequest request) {
        return MirrorContext.await(changeOver(request));
    }

    /** Tells which groups a promotion or failover would name, and changes nothing. */
    public EndMirrorResponse planEnd(EndMirrorRequest request) {
        return changeOvers.plan(request);
    }

    /** Starts a mirror's promotion or failover. Unlike {@link #end}, it does not block. */
    public CompletableFuture<EndMirrorResponse> changeOver(EndMirrorRequest request) {
        return changeOvers.serve(request);
    }

    public VerifyMirrorResponse verify(VerifyMirrorRequest request) {
        return new MirrorPartitionVerifier(context, request).run();
    }

    public CheckMirrorResponse check(CheckMirrorRequest request) {
        return new MirrorCheck(context, request).run();
    }

    /** Returns the status of a mirror as this broker knows it. Does not block. */
    public ReportCopiesResponse report(String name) {
        ClusterImage image = context.image();
        Optional<Mirror> key = image.mirrors().named(name).map(Mirror::identity);
        ReportCopiesResponse.Builder report = key.map(fetchers::get)
                .map(fetcher -> fetcher.report().toBuilder())
                .orElseGet(() -> ReportCopiesResponse.newBuilder().setMetadataIndex(image.index()));
        key.map(syncers::get).ifPresent(sync -> report.setUpkeep(sync.status()));
        changeOvers.waitsFor(name).ifPresent(reason -> report.getUpkeepBuilder().setWaitsFor(reason));
        return report.build();
    }

    /** The metrics of the partitions that this broker leads, in the text format of Prometheus. Does not block. */
    public String metrics() {
        MetricFamily seconds = new MetricFamily(MirrorMetric.LAG_TIME);
        MetricFamily records = new MetricFamily(MirrorMetric.LAG_RECORDS);
        MetricFamily failures = new MetricFamily(MirrorMetric.FAILURES);
        ClusterImage image = context.image();
        fetchers.forEach((mirror, fetcher) -> {
            List<CopyStatus> led = fetcher.report().getPartitionsList();
            seconds.add(led.stream().mapToLong(CopyStatus::getLagMs).max().orElse(0) / 1_000.0, mirror.name());
            records.add(
                    led.stream()
                            .filter(copy -> copy.getEndOffset() >= 0)
                            .mapToLong(copy -> Math.max(0, copy.getSourceEndOffset() - copy.getEndOffset()))
                            .sum(),
                    mirror.name());
            failures.add(led.stream().filter(copy -> hasFailed(image, copy)).count(), mirror.name());
        });
        MetricFamily ages = new MetricFamily(MirrorMetric.SYNC_AGE);
        syncers.forEach((mirror, sync) ->
                sync.agesMs().forEach((part, ageMs) -> ages.add(ageMs / 1_000.0, mirror.name(), part)));
        MetricFamily uncopied = new MetricFamily(MirrorMetric.UNCOPIED_TOPICS);
        syncers.forEach((mirror, sync) -> uncopied.add(sync.uncopiedTopics().size(), mirror.name()));
        return seconds.text() + records.text() + failures.text() + ages.text() + uncopied.text();
    }

    /** Returns why selected topics are not copied, by mirror and topic. One broker knows that. Does not block. */
    public Map<String, Map<String, String>> uncopiedTopics() {
        Map<String, Map<String, String>> byMirror = new TreeMap<>();
        syncers.forEach((mirror, sync) -> sync.uncopiedTopics()
                .forEach((topic, why) -> byMirror.computeIfAbsent(mirror.name(), first -> new TreeMap<>())
                        .put(topic, why.reason())));
        return byMirror;
    }

    /** Returns the state of the running mirrors' partitions that this broker leads. Does not block. */
    public Map<String, List<CopyStatus>> runningCopies() {
        ClusterImage image = context.image();
        Map<String, List<CopyStatus>> byMirror = new TreeMap<>();
        for (Mirror mirror : image.mirrors().all()) {
            MirrorFetcher fetcher = fetchers.get(mirror.identity());
            if (fetcher != null && mirror.state() == Mirror.State.RUNNING) {
                byMirror.put(
                        mirror.name(),
                        fetcher.report().getPartitionsList().stream()
                                .map(copy -> hasFailed(image, copy)
                                        ? copy.toBuilder()
                                                .setState(MirrorCopies.FAILED)
                                                .build()
                                        : copy)
                                .toList());
            }
        }
        return byMirror;
    }

    /** Returns for how long the copying of offsets, topics and ACLs has been due, by mirror and part. Does not block. */
    public Map<String, Map<String, Long>> overdueSyncsMs() {
        long intervalMs = Math.max(
                context.settings().topicsInterval().toMillis(),
                context.settings().offsetsInterval().toMillis());
        Map<String, Map<String, Long>> byMirror = new TreeMap<>();
        syncers.forEach((mirror, sync) -> sync.sinceSuccessMs()
                .forEach((part, ageMs) -> byMirror.computeIfAbsent(mirror.name(), first -> new TreeMap<>())
                        .put(part, ageMs - intervalMs)));
        return byMirror;
    }

    /** Returns the memory that all mirrors hold for fetched records. */
    public long usedBytes() {
        return fetchers.values().stream().mapToLong(MirrorFetcher::usedBytes).sum();
    }

    private static boolean hasFailed(ClusterImage image, CopyStatus copy) {
        return image.topic(copy.getTopic())
                .flatMap(topic -> image.mirrors().readOnlyLink(topic.id()))
                .filter(link -> link.findings().failures().containsKey(copy.getPartition()))
                .isPresent();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        changeOvers.close();
        retain(fetchers, Set.of(), MirrorFetcher::loop);
        retain(syncers, Set.of(), MirrorMetadataSyncer::loop);
        retain(releasers, Set.of(), MirrorHoldReleaser::loop);
    }
}
