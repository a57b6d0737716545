package io.lograft.broker.mirror.runtime;

import io.lograft.access.AccessRule;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.metrics.MetricFamily;
import io.lograft.broker.mirror.MirrorException;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.AlterMirrorRequest;
import io.lograft.proto.v1.CopyStatus;
import io.lograft.proto.v1.CreateMirrorRequest;
import io.lograft.proto.v1.CreateMirrorResponse;
import io.lograft.proto.v1.EndMirrorRequest;
import io.lograft.proto.v1.EndMirrorResponse;
import io.lograft.proto.v1.MirrorOptions;
import io.lograft.proto.v1.MirrorStatus;
import io.lograft.proto.v1.ReportCopiesResponse;
import io.lograft.proto.v1.VerifyMirrorRequest;
import io.lograft.proto.v1.VerifyMirrorResponse;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Starts and stops the threads of this broker's mirrors as the metadata say, and serves the operators' requests. Safe
 * for use by several threads. The methods for requests block, and throw {@link MirrorException}.
 */
public final class MirrorRuntime implements AutoCloseable {
    private final MirrorContext context;
    private final Consumer<Throwable> fatal;

    /** By the mirror in its running state, so that a mirror that was deleted and created again gets new threads. */
    private final Map<Mirror, MirrorFetcher> fetchers = new ConcurrentHashMap<>();

    private final Map<Mirror, MirrorUpkeep> upkeeps = new ConcurrentHashMap<>();
    private boolean isClosed;

    public MirrorRuntime(MirrorContext context, Consumer<Throwable> fatal) {
        this.context = context;
        this.fatal = fatal;
    }

    /** To be called for each new image. */
    public synchronized void follow(ClusterImage image) {
        if (isClosed || (image.mirrors().all().isEmpty() && fetchers.isEmpty())) {
            return;
        }
        boolean isKeeper = image.replicaBrokers().stream()
                .filter(BrokerImage::isLive)
                .findFirst()
                .filter(broker -> broker.id().equals(context.state().self()))
                .isPresent();
        Set<Mirror> open = image.mirrors().all().stream()
                .filter(mirror -> mirror.state() != Mirror.State.ENDED)
                .map(mirror -> mirror.in(Mirror.State.RUNNING))
                .collect(Collectors.toSet());
        Set<Mirror> keptUp = open.stream()
                .filter(mirror -> isKeeper && image.mirrors().all().contains(mirror))
                .collect(Collectors.toSet());
        retain(fetchers, open, MirrorFetcher::close);
        retain(upkeeps, keptUp, MirrorUpkeep::close);
        open.forEach(mirror -> fetchers.computeIfAbsent(
                mirror, first -> started("mirror " + mirror.name(), new MirrorFetcher(context, mirror))));
        keptUp.forEach(mirror -> upkeeps.computeIfAbsent(
                mirror,
                first -> started(
                        "mirror-upkeep " + mirror.name(),
                        new MirrorUpkeep(
                                context,
                                mirror,
                                () -> MirrorSurvey.of(context, mirror.name()).partitions()))));
    }

    private static <T> void retain(Map<Mirror, T> running, Set<Mirror> wanted, Consumer<T> close) {
        List.copyOf(running.keySet()).stream()
                .filter(mirror -> !wanted.contains(mirror))
                .forEach(mirror -> close.accept(running.remove(mirror)));
    }

    private <T extends Runnable> T started(String name, T work) {
        Thread.ofPlatform()
                .name(name)
                .daemon()
                .uncaughtExceptionHandler((thread, failure) -> failed(failure))
                .start(work);
        return work;
    }

    /** A thread that is still at work while the broker stops finds the broker's other parts closed. */
    private void failed(Throwable failure) {
        synchronized (this) {
            if (isClosed) {
                return;
            }
        }
        fatal.accept(failure);
    }

    /** {@code addAcls} adds ACLs in the caller's name. */
    public CreateMirrorResponse create(CreateMirrorRequest request, Function<List<AccessRule>, CommandReply> addAcls) {
        return new MirrorCreation(context, request, addAcls).run();
    }

    /** Of all mirrors if the name is empty. */
    public List<MirrorStatus> describe(String name) {
        return (name.isEmpty() ? context.image().mirrors().all() : List.of(context.mirror(name)))
                .stream().map(this::status).toList();
    }

    private MirrorStatus status(Mirror mirror) {
        MirrorSurvey survey = MirrorSurvey.of(context, mirror.name());
        return MirrorStatus.newBuilder()
                .setName(mirror.name())
                .setOptions(MirrorOptions.newBuilder()
                        .setSource(mirror.source().address())
                        .setConfigFile(mirror.source().configFile())
                        .addAllTopics(mirror.selection().topics())
                        .addAllExcludedTopics(mirror.selection().excludedTopics())
                        .addAllGroups(mirror.selection().groups())
                        .setThrottleBytesPerSecond(mirror.throttleBytesPerSecond())
                        .setKeep(mirror.keepsRecords()))
                .setState(mirror.state().name().toLowerCase(Locale.ROOT))
                .addAllPartitions(survey.partitions())
                .setUpkeep(survey.upkeep())
                .build();
    }

    public void alter(AlterMirrorRequest request) {
        String name = context.mirror(request.getName()).name();
        context.change(
                switch (request.getAction()) {
                    case MIRROR_ACTION_PAUSE -> new MirrorChange.Switch(name, Mirror.State.PAUSED);
                    case MIRROR_ACTION_RESUME -> new MirrorChange.Switch(name, Mirror.State.RUNNING);
                    case MIRROR_ACTION_DELETE -> new MirrorChange.Remove(name);
                    case MIRROR_ACTION_UNSPECIFIED, UNRECOGNIZED ->
                        throw new MirrorException(ErrorCode.INVALID_REQUEST, "the request names no known action");
                });
    }

    public EndMirrorResponse end(EndMirrorRequest request) throws InterruptedException {
        return new ChangeOver(context, request).run();
    }

    public VerifyMirrorResponse verify(VerifyMirrorRequest request) {
        return new Verification(context, request).run();
    }

    /** What this broker knows of a mirror. Does not block. */
    public ReportCopiesResponse report(String name) {
        ClusterImage image = context.image();
        Optional<Mirror> key = image.mirrors().named(name).map(mirror -> mirror.in(Mirror.State.RUNNING));
        ReportCopiesResponse.Builder report = key.map(fetchers::get)
                .map(fetcher -> fetcher.report().toBuilder())
                .orElseGet(() -> ReportCopiesResponse.newBuilder().setMetadataIndex(image.index()));
        key.map(upkeeps::get).ifPresent(upkeep -> report.setUpkeep(upkeep.status()));
        return report.build();
    }

    /** The metrics of the partitions that this broker leads, in the text format of Prometheus. Does not block. */
    public String metrics() {
        MetricFamily seconds = new MetricFamily(Metric.MIRROR_LAG_TIME);
        MetricFamily records = new MetricFamily(Metric.MIRROR_LAG_RECORDS);
        MetricFamily failures = new MetricFamily(Metric.MIRROR_FAILURES);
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
        return seconds.text() + records.text() + failures.text();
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
        retain(fetchers, Set.of(), MirrorFetcher::close);
        retain(upkeeps, Set.of(), MirrorUpkeep::close);
    }
}
