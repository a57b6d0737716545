package io.lograft.broker.api.operations;

import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.monitoring.MetricsHistoryRecorder;
import io.lograft.broker.monitoring.MetricsTimeSeries;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.proto.v1.DescribeHistoryRequest;
import io.lograft.proto.v1.DescribeHistoryResponse;
import io.lograft.proto.v1.HistoryServiceGrpc;
import io.lograft.proto.v1.ListLagsRequest;
import io.lograft.proto.v1.ListLagsResponse;
import io.lograft.proto.v1.MeasuredSeries;
import io.lograft.proto.v1.SampledLag;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;

/**
 * Serves the gRPC {@code HistoryService}: recent metric time series and consumer lag for the whole cluster, merged from
 * all brokers. Thread-safe.
 */
public final class HistoryServiceApi extends HistoryServiceGrpc.HistoryServiceImplBase {
    /**
     * The time that brokers need to take an interval's sample. Newer samples are omitted, because an incomplete sum
     * would show a dip.
     */
    private static final long SAMPLING_MS = 3_000;
    /** The most series that each broker returns for each measure. */
    private static final int LAG_SERIES_MAX = 20;

    private final ClusterState state;
    private final MetricsHistoryRecorder recorder;
    private final PeerCalls peers;
    private final Executor worker;

    /** {@code worker} walks over all series, which must not hold up a network thread. */
    public HistoryServiceApi(ClusterState state, MetricsHistoryRecorder recorder, PeerCalls peers, Executor worker) {
        this.state = state;
        this.recorder = recorder;
        this.peers = peers;
        this.worker = worker;
    }

    @Override
    public void describeHistory(DescribeHistoryRequest request, StreamObserver<DescribeHistoryResponse> client) {
        Optional<Caller> caller = GrpcCallerContext.current();
        boolean isPart = request.getOwnPartUntilMs() > 0;
        long untilMs = isPart ? request.getOwnPartUntilMs() : System.currentTimeMillis() - SAMPLING_MS;
        DescribeHistoryRequest part =
                request.toBuilder().setOwnPartUntilMs(untilMs).build();
        CompletableFuture<DescribeHistoryResponse.Builder> all =
                CompletableFuture.supplyAsync(() -> localHistory(part), worker);
        if (!isPart) {
            for (CompletableFuture<DescribeHistoryResponse> theirs : queryPeers(
                    HistoryServiceGrpc.getDescribeHistoryMethod(),
                    part,
                    id -> DescribeHistoryResponse.newBuilder()
                            .addSilentBrokers(id)
                            .build())) {
                all = all.thenCombine(theirs, (sum, more) -> sum.mergeFrom(more));
            }
        }
        GrpcUnaryResponder.respondLater(client, all.thenApply(sum -> {
            List<MeasuredSeries> seen = sum.getSeriesList().stream()
                    .filter(series -> maySee(caller, series.getTopic(), series.getGroupId()))
                    .toList();
            return sum.clearSeries().addAllSeries(seen).build();
        }));
    }

    private DescribeHistoryResponse.Builder localHistory(DescribeHistoryRequest request) {
        MetricsTimeSeries timeline = recorder.timeline();
        DescribeHistoryResponse.Builder response = DescribeHistoryResponse.newBuilder()
                .setEndMs(request.getOwnPartUntilMs() / MetricsTimeSeries.STEP_MS * MetricsTimeSeries.STEP_MS)
                .setStepMs(MetricsTimeSeries.STEP_MS)
                .setIncomplete(timeline.isIncomplete());
        Map<MetricsTimeSeries.Key, float[]> found =
                timeline.until(request.getOwnPartUntilMs(), key -> isRequested(request, key));
        Map<MetricsTimeSeries.Key, Float> peaks = new HashMap<>();
        found.forEach((key, values) -> peaks.put(key, peak(values)));
        for (MetricsTimeSeries.Measure measure : MetricsTimeSeries.Measure.values()) {
            found.keySet().stream()
                    .filter(key -> key.measure() == measure)
                    .sorted(Comparator.comparing(peaks::get, Comparator.reverseOrder()))
                    .limit(LAG_SERIES_MAX)
                    .forEach(key -> response.addSeries(message(key, found.get(key))));
        }
        return response;
    }

    private static boolean isRequested(DescribeHistoryRequest request, MetricsTimeSeries.Key key) {
        if (request.getTopic().isEmpty() && request.getGroupId().isEmpty()) {
            return key.isTotal() || !key.group().isEmpty();
        }
        return (request.getTopic().isEmpty() || request.getTopic().equals(key.topic()))
                && (request.getGroupId().isEmpty() || request.getGroupId().equals(key.group()));
    }

    private static float peak(float[] values) {
        float peak = 0;
        for (float value : values) {
            if (!Float.isNaN(value)) {
                peak = Math.max(peak, value);
            }
        }
        return peak;
    }

    private MeasuredSeries message(MetricsTimeSeries.Key key, float[] values) {
        MeasuredSeries.Builder series = MeasuredSeries.newBuilder()
                .setMeasure(key.measure().name().toLowerCase(Locale.ROOT))
                .setBrokerId(state.self().value())
                .setTopic(key.topic())
                .setGroupId(key.group());
        for (float value : values) {
            series.addValues(value);
        }
        return series.build();
    }

    @Override
    public void listLags(ListLagsRequest request, StreamObserver<ListLagsResponse> client) {
        Optional<Caller> caller = GrpcCallerContext.current();
        CompletableFuture<ListLagsResponse.Builder> all =
                CompletableFuture.supplyAsync(() -> localLags(request), worker);
        if (!request.getOwnPartOnly()) {
            for (CompletableFuture<ListLagsResponse> theirs : queryPeers(
                    HistoryServiceGrpc.getListLagsMethod(),
                    request.toBuilder().setOwnPartOnly(true).build(),
                    id -> ListLagsResponse.newBuilder().addSilentBrokers(id).build())) {
                all = all.thenCombine(theirs, (sum, more) -> sum.mergeFrom(more));
            }
        }
        GrpcUnaryResponder.respondLater(client, all.thenApply(sum -> {
            List<SampledLag> seen = sum.getLagsList().stream()
                    .filter(lag -> maySee(caller, lag.getTopic(), lag.getGroupId()))
                    .toList();
            return sum.clearLags().addAllLags(seen).build();
        }));
    }

    private ListLagsResponse.Builder localLags(ListLagsRequest request) {
        Set<String> groups = Set.copyOf(request.getGroupIdsList());
        ListLagsResponse.Builder response = ListLagsResponse.newBuilder();
        recorder.lags().stream()
                .filter(lag ->
                        request.getTopic().isEmpty() || request.getTopic().equals(lag.topic()))
                .filter(lag -> groups.isEmpty() || groups.contains(lag.group()))
                .forEach(lag -> response.addLags(SampledLag.newBuilder()
                        .setGroupId(lag.group())
                        .setTopic(lag.topic())
                        .setMemberCount(lag.memberCount())
                        .setRecords(lag.records())
                        .setAgeMs(lag.ageMs())));
        return response;
    }

    private <Q, R> List<CompletableFuture<R>> queryPeers(
            MethodDescriptor<Q, R> method, Q request, IntFunction<R> silence) {
        List<CompletableFuture<R>> responses = new ArrayList<>();
        for (BrokerImage broker : state.image().brokers().values()) {
            if (!broker.id().equals(state.self())) {
                R silent = silence.apply(broker.id().value());
                responses.add(
                        broker.isLive()
                                ? peers.call(broker.id(), method, request).exceptionally(failed -> silent)
                                : CompletableFuture.completedFuture(silent));
            }
        }
        return responses;
    }

    /**
     * Returns whether the caller may see a series. A broker's totals need DESCRIBE on the cluster, because they may
     * include hidden topics.
     */
    private static boolean maySee(Optional<Caller> caller, String topic, String group) {
        return caller.stream()
                .allMatch(who -> topic.isEmpty()
                        ? who.may(Operation.DESCRIBE, Resource.CLUSTER)
                        : who.maySee(topic) && (group.isEmpty() || who.maySeeGroup(group)));
    }
}
