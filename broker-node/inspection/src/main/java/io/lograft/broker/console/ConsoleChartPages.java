package io.lograft.broker.console;

import io.lograft.broker.console.ConsoleQueryParameters.Paged;
import io.lograft.broker.report.Json;
import io.lograft.client.ClusterHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Builds the JSON for the web console's time-series charts, and for its list of a topic's consumer groups. */
record ConsoleChartPages(ConsoleRequest visit) {

    record Charts(
            Instant endMs, Duration stepMs, List<Integer> silentBrokers, boolean isIncomplete, List<Series> series) {}

    record Series(String measure, int brokerId, String topic, String group, List<Optional<Float>> values) {}

    record ReaderList(@Json.Flat Paged<ReadingGroup> page) {}

    record ReadingGroup(String group, int memberCount, long lag, long lagSeconds) {}

    Charts history() {
        ConsoleQueryParameters query = visit.query();
        ClusterHistory history = visit.admin().operations().history(query.text("topic"), query.text("group"));
        return new Charts(
                history.end(),
                history.step(),
                history.silentBrokers(),
                history.isIncomplete(),
                history.series().stream().map(ConsoleChartPages::json).toList());
    }

    private static Series json(ClusterHistory.Series series) {
        List<Optional<Float>> values = series.values().stream()
                .map(value -> Optional.of(value).filter(Float::isFinite))
                .toList();
        return new Series(series.measure(), series.brokerId(), series.topic(), series.groupId(), values);
    }

    /** The group that is furthest behind comes first. */
    ReaderList consumers() {
        List<ClusterHistory.Lag> lags =
                visit.admin().operations().lags(visit.query().required("topic"), List.of()).stream()
                        .sorted(Comparator.comparing(ClusterHistory.Lag::age)
                                .reversed()
                                .thenComparing(ClusterHistory.Lag::groupId))
                        .toList();
        return new ReaderList(visit.query().page(lags, ConsoleChartPages::reader));
    }

    private static ReadingGroup reader(ClusterHistory.Lag lag) {
        return new ReadingGroup(
                lag.groupId(), lag.memberCount(), lag.records(), lag.age().toSeconds());
    }
}
