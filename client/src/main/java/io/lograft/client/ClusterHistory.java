package io.lograft.client;

import io.lograft.proto.v1.DescribeHistoryResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Time series of the brokers' metrics for the last hour. A broker loses its series when it stops.
 *
 * <pre>{@code
 * ClusterHistory history = admin.operations().history("orders", "");
 * history.series().forEach(series -> System.out.println(series.measure() + " " + series.values()));
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param end the time of the last value of every series
 * @param step the time between two values
 * @param series none for a topic or group whose values were all 0
 * @param silentBrokers brokers whose series are missing, because they are down or did not respond in time
 * @param isIncomplete a broker has more active topics and groups than it keeps series for
 */
public record ClusterHistory(
        Instant end, Duration step, List<Series> series, List<Integer> silentBrokers, boolean isIncomplete) {

    /**
     * The time series of one metric on one broker.
     *
     * <pre>{@code
     * float newest = series.values().getLast();
     * }</pre>
     *
     * @param measure {@code produced_records}, {@code produced_bytes} or {@code fetched_bytes} per second;
     *     {@code commit_ms_p50}, {@code commit_ms_p99}, {@code lag_records}, {@code lag_seconds}, {@code dead_records}
     *     of a queue, {@code cpu_cores} in use, or {@code heap_bytes}
     * @param topic empty for the total of the broker
     * @param groupId the group or queue; empty for all but lag and dead records
     * @param values the oldest first; NaN where nothing was measured
     */
    public record Series(String measure, int brokerId, String topic, String groupId, List<Float> values) {}

    /**
     * A group's lag in a topic at the last sample.
     *
     * <pre>{@code
     * admin.operations().lags("orders", List.of()).forEach(lag -> System.out.println(lag.groupId()));
     * }</pre>
     *
     * @param memberCount of the whole group
     * @param age how long the oldest unprocessed record has waited
     */
    public record Lag(String groupId, String topic, int memberCount, long records, Duration age) {}

    static ClusterHistory of(DescribeHistoryResponse reply) {
        return new ClusterHistory(
                Instant.ofEpochMilli(reply.getEndMs()),
                Duration.ofMillis(reply.getStepMs()),
                reply.getSeriesList().stream()
                        .map(one -> new Series(
                                one.getMeasure(),
                                one.getBrokerId(),
                                one.getTopic(),
                                one.getGroupId(),
                                one.getValuesList()))
                        .toList(),
                List.copyOf(reply.getSilentBrokersList()),
                reply.getIncomplete());
    }
}
