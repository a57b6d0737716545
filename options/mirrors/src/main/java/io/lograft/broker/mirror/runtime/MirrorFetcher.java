package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Pacer;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirrorFetchResult;
import io.lograft.broker.mirror.MirrorFetchSizer;
import io.lograft.broker.mirror.MirrorHoldPlanner;
import io.lograft.broker.mirror.MirrorPartitionCore;
import io.lograft.broker.mirror.MirrorPartitionEvent;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.ReportCopiesResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies records from a mirror's source cluster into the mirrored partitions that this broker leads. It has at most one
 * fetch in flight to each source broker. Owned by: its own loop, except for the methods marked "any thread".
 */
final class MirrorFetcher implements MirrorLoop.Work {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorFetcher.class);

    private static final int WAIT_MS = 500;

    /** A fetch that leaves a partition out waits less, because that partition's next fetch comes after it. */
    private static final int SHORT_WAIT_MS = 20;

    private static final long TURN_MS = MirrorLoop.TURN_MS;
    private static final long VIEW_RETRY_MS = 500;
    private static final long FILE_RETRY_MS = 5_000;
    private static final long RECONNECT_MS = 60_000;
    private static final long STORE_TIMES_MS = 2_000;

    /** A throttled mirror saves up so much idle time. */
    private static final long BURST_MS = 100;

    private final MirrorContext context;
    private final Mirror mirror;

    private final MirrorLoop loop;
    private final MirrorFetchSizer windows = new MirrorFetchSizer();

    /** In bytes per second; 0 for no limit. */
    private long rate;

    private final Pacer pacer = new Pacer((double) Pacer.UNLIMITED, BURST_MS);
    private Map<MirrorPartitionRuntime.Key, MirrorPartitionRuntime> copies = new LinkedHashMap<>();

    /** The copies that the metadata want to run, and the image that says so. */
    private List<MirrorPartitionRuntime> wanted = List.of();

    private ClusterImage image = ClusterImage.empty();

    private boolean isViewAwaited;
    private boolean isViewStale = true;
    private long viewAtMs;
    private long connectedAtMs;
    private long heldUntilMs;
    private long reportAtMs;
    private long storeTimesAtMs;
    private String lastError = "";
    private volatile long usedBytes;
    private volatile ReportCopiesResponse report = ReportCopiesResponse.getDefaultInstance();

    MirrorFetcher(MirrorContext context, Mirror mirror) {
        this.context = context;
        this.mirror = mirror;
        this.loop = context.loop("mirror", mirror, this);
        viewAtMs = nowMs();
        heldUntilMs = viewAtMs;
        reportAtMs = viewAtMs;
        storeTimesAtMs = viewAtMs;
    }

    /** Returns a recent status report. Callable from any thread. */
    ReportCopiesResponse report() {
        return report;
    }

    /** Returns the memory of the open fetches and uncommitted records, as of the last report. */
    long usedBytes() {
        return usedBytes;
    }

    MirrorLoop loop() {
        return loop;
    }

    @Override
    public long turn() {
        followImage();
        if (wanted.isEmpty()) {
            disconnect();
        } else {
            refreshView();
            wanted.forEach(copy -> copy.openIfDue(mirror));
            fetch();
            storeTimes();
        }
        copies.values().forEach(MirrorPartitionRuntime::repeatReportsIfDue);
        copies.values().forEach(MirrorPartitionRuntime::followHold);
        publish();
        return heldUntilMs > nowMs() ? Math.min(TURN_MS, heldUntilMs - nowMs()) : TURN_MS;
    }

    @Override
    public void end() {
        copies.values().forEach(MirrorPartitionRuntime::retire);
    }

    private void followImage() {
        ClusterImage now = context.image();
        if (now.index() != image.index()) {
            image = now;
            reconcile();
        }
        // A copy that has reported its failure is stopped, and a resume may have come since.
        wanted.forEach(copy -> copy.on(new MirrorPartitionEvent.Wanted(true)));
    }

    private void reconcile() {
        Optional<Mirror> running = image.mirrors()
                .named(mirror.name())
                .filter(now ->
                        now.state() == Mirror.State.RUNNING && now.identity().equals(mirror));
        running.ifPresent(now -> throttleTo(now.throttleBytesPerSecond()));
        Map<MirrorPartitionRuntime.Key, MirrorPartitionRuntime> former = copies;
        copies = new LinkedHashMap<>();
        wanted = new ArrayList<>();
        for (TopicLink link : image.mirrors().linksOf(mirror.name())) {
            for (MirrorPartitionRuntime.Key key : link.isReadOnly()
                    ? led(image.topic(link.topic()).orElseThrow())
                    : List.<MirrorPartitionRuntime.Key>of()) {
                MirrorPartitionRuntime copy = Objects.requireNonNullElseGet(
                        former.remove(key),
                        () -> new MirrorPartitionRuntime(
                                context, key, loop, context.sources().schemas(mirror.source())));
                copies.put(key, copy);
                copy.releaseBelow(MirrorHoldPlanner.releasedStart(image, key.id()));
                boolean hasFailed =
                        link.findings().failures().containsKey(key.id().partition());
                if (running.isPresent() && link.state() == TopicLink.State.MIRRORING && !hasFailed) {
                    wanted.add(copy);
                    isViewStale |= !copy.core().isActive();
                } else {
                    copy.on(new MirrorPartitionEvent.Wanted(false));
                    copy.unroute("");
                }
            }
        }
        former.values().forEach(MirrorPartitionRuntime::retire);
    }

    private void throttleTo(long bytesPerSecond) {
        if (bytesPerSecond != rate) {
            rate = bytesPerSecond;
            pacer.restartAt((double) (rate > 0 ? rate : Pacer.UNLIMITED));
            heldUntilMs = nowMs();
        }
    }

    private List<MirrorPartitionRuntime.Key> led(TopicImage topic) {
        return topic.partitions().stream()
                .filter(partition ->
                        partition.leader() == context.metadata().self().value())
                .map(partition -> new MirrorPartitionRuntime.Key(
                        new PartitionId(topic.id(), partition.partition()),
                        new TopicPartition(topic.name(), partition.partition()),
                        partition.leaderEpoch()))
                .toList();
    }

    private void refreshView() {
        if (!isViewStale || isViewAwaited || nowMs() < viewAtMs) {
            return;
        }
        // The file is read again, in case it has a new password or certificate.
        if (loop.isConnected() && !lastError.isEmpty() && nowMs() - connectedAtMs > RECONNECT_MS) {
            disconnect();
        }
        try {
            if (!loop.isConnected()) {
                var unused = loop.source();
                connectedAtMs = nowMs();
            }
        } catch (RequestFailedException unusable) {
            lostSource("broker " + context.metadata().self() + ": " + unusable.getMessage());
            viewAtMs = nowMs() + FILE_RETRY_MS;
            return;
        }
        isViewStale = false;
        isViewAwaited = true;
        List<MirrorPartitionRuntime> requested = wanted;
        Set<String> topics =
                requested.stream().map(copy -> copy.key().name().topic()).collect(Collectors.toSet());
        loop.source()
                .view(topics)
                .whenComplete((view, failure) -> loop.later(() -> {
                    isViewAwaited = false;
                    viewAtMs = nowMs() + VIEW_RETRY_MS;
                    if (failure == null) {
                        route(requested, view);
                    } else {
                        lostSource(MirrorFailures.of(failure).getMessage());
                    }
                }));
    }

    private void route(List<MirrorPartitionRuntime> requested, SourceClusterMetadata view) {
        if (!lastError.isEmpty()) {
            LOG.info("mirror {} reaches its source again", mirror.name());
            lastError = "";
        }
        for (MirrorPartitionRuntime copy : requested) {
            TopicPartition name = copy.key().name();
            Optional<String> replacement = image.mirrors()
                    .link(copy.key().id().topic())
                    .flatMap(link -> view.replacement(mirror, link, name.topic()));
            Optional<SourceClusterMetadata.Leader> leader = view.leader(name);
            if (replacement.isPresent()) {
                copy.on(new MirrorPartitionEvent.Replaced(replacement.get()));
            } else if (leader.isPresent()) {
                copy.routeTo(leader.get());
            } else {
                copy.unroute(view.absence(name));
                isViewStale = true;
            }
        }
    }

    private void lostSource(String reason) {
        if (lastError.isEmpty() && !wanted.isEmpty()) {
            LOG.warn("mirror {} waits: {}", mirror.name(), reason);
        }
        lastError = reason;
        isViewStale = true;
        wanted.forEach(copy -> copy.unroute(reason));
    }

    private void fetch() {
        if (!loop.isConnected() || nowMs() < heldUntilMs) {
            return;
        }
        Map<Integer, List<MirrorPartitionRuntime>> byBroker = wanted.stream()
                .filter(copy -> copy.leader().broker() >= 0 && copy.core().isActive())
                .collect(Collectors.groupingBy(copy -> copy.leader().broker()));
        // Each mirror has a share of its own, so that a source which hangs takes no memory from the others.
        long mirrorCount = image.mirrors().all().stream()
                .filter(each -> each.state() == Mirror.State.RUNNING)
                .count();
        MirrorFetchSizer.Bounds bounds = new MirrorFetchSizer.Bounds(
                context.settings().fetchBytesMax() / mirrorCount, appendingBytes(), byBroker.size(), rate);
        for (int broker : windows.idle(byBroker.keySet())) {
            List<MirrorPartitionRuntime> led = byBroker.get(broker);
            // A source fills its answer in the order of the request.
            List<MirrorPartitionRuntime> fetching = led.stream()
                    .filter(copy -> copy.core().nextRead().isPresent())
                    .sorted(Comparator.comparingLong(MirrorPartitionRuntime::servedAtMs))
                    .toList();
            if (!fetching.isEmpty()) {
                OptionalInt bytesMax = windows.open(broker, bounds, nowMs());
                if (bytesMax.isEmpty()) {
                    return;
                }
                fetch(broker, fetching, fetching.size() < led.size() ? SHORT_WAIT_MS : WAIT_MS, bytesMax.getAsInt());
            }
        }
    }

    private void fetch(int broker, List<MirrorPartitionRuntime> fetching, int waitMs, int bytesMax) {
        List<SourceClusterClient.Read> reads =
                fetching.stream().map(this::nextRead).toList();
        fetching.forEach(copy -> copy.on(new MirrorPartitionEvent.ReadSent()));
        loop.source()
                .fetch(broker, reads, waitMs, bytesMax)
                .thenAccept(results -> loop.later(() -> {
                    windows.close(
                            broker,
                            results.values().stream()
                                    .mapToLong(MirrorFetchResult::sizeBytes)
                                    .sum(),
                            nowMs());
                    boolean followsOtherRecords = false;
                    for (MirrorPartitionRuntime copy : fetching) {
                        MirrorFetchResult result = results.get(copy.key().name());
                        onFetchResult(copy, result, followsOtherRecords);
                        followsOtherRecords |= result.sizeBytes() > 0;
                    }
                }));
    }

    private SourceClusterClient.Read nextRead(MirrorPartitionRuntime copy) {
        MirrorPartitionCore.FetchPosition position = copy.core().nextRead().orElseThrow();
        TopicLink link = image.mirrors().link(copy.key().id().topic()).orElseThrow();
        return new SourceClusterClient.Read(
                copy.key().name(),
                link.origin().topicId(),
                copy.leader().epoch(),
                position.offset(),
                position.lastEpoch());
    }

    private void onFetchResult(MirrorPartitionRuntime copy, MirrorFetchResult response, boolean followsOtherRecords) {
        copy.onFetchResult(response, followsOtherRecords);
        if (response instanceof MirrorFetchResult.Records records) {
            if (rate > 0) {
                pacer.add(records.bytes().remaining(), nowMs());
                heldUntilMs = nowMs() + pacer.waitMs(nowMs());
            }
            return;
        }
        isViewStale |= !(response instanceof MirrorFetchResult.Throttled);
        if (response instanceof MirrorFetchResult.Unavailable(String reason)) {
            // Another cluster may answer at this address next, so nothing is read before a new view.
            copy.unroute(reason);
        }
    }

    /** Stores when the compacted copies had everything, so that their next leaders notice missed tombstones too. */
    private void storeTimes() {
        if (nowMs() < storeTimesAtMs) {
            return;
        }
        Map<TopicId, SortedMap<Integer, Long>> times = new TreeMap<>();
        for (MirrorPartitionRuntime copy : wanted) {
            PartitionId id = copy.key().id();
            copy.timeToStore()
                    .ifPresent(wallMs -> times.computeIfAbsent(id.topic(), first -> new TreeMap<>())
                            .put(id.partition(), wallMs));
        }
        storeTimesAtMs = Long.MAX_VALUE;
        context.metadata()
                .changeAll(times.keySet().stream()
                        .map(topic -> new MirrorChange.CaughtUp(topic, times.get(topic)))
                        .toList())
                .whenCompleteAsync(
                        (stored, failure) -> {
                            storeTimesAtMs = nowMs() + STORE_TIMES_MS;
                            if (failure != null) {
                                LOG.info(
                                        "mirror {} stores its progress later: {}",
                                        mirror.name(),
                                        MirrorFailures.of(failure).getMessage());
                            }
                        },
                        loop);
    }

    private void publish() {
        if (nowMs() >= reportAtMs || report.getMetadataIndex() != image.index()) {
            reportAtMs = nowMs() + 2 * TURN_MS;
            usedBytes = appendingBytes() + windows.reservedBytes();
            report = ReportCopiesResponse.newBuilder()
                    .setMetadataIndex(image.index())
                    .addAllPartitions(copies.values().stream()
                            .map(MirrorPartitionRuntime::status)
                            .toList())
                    .build();
        }
    }

    private long appendingBytes() {
        return copies.values().stream()
                .mapToLong(MirrorPartitionRuntime::appendingBytes)
                .sum();
    }

    private void disconnect() {
        isViewStale |= loop.isConnected();
        loop.disconnect();
    }

    private long nowMs() {
        return context.clock().nowMs();
    }
}
