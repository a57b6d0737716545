package io.lograft.broker.console;

import io.lograft.broker.report.Json;
import io.lograft.client.ClusterHistory;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** The JSON of the charts, and of the groups that read a topic. */
record HistoryPages(Visit visit) {

    Map<String, Object> history() {
        Query query = visit.query();
        ClusterHistory history = visit.admin().operations().history(query.text("topic"), query.text("group"));
        return Json.object(
                "endMs", history.end().toEpochMilli(),
                "stepMs", history.step().toMillis(),
                "silentBrokers", history.silentBrokers(),
                "isIncomplete", history.isIncomplete(),
                "series", history.series().stream().map(HistoryPages::json).toList());
    }

    private static Map<String, Object> json(ClusterHistory.Series series) {
        return Json.object(
                "measure", series.measure(),
                "brokerId", series.brokerId(),
                "topic", series.topic(),
                "group", series.groupId(),
                "values",
                        series.values().stream()
                                .map(value -> Float.isFinite(value) ? value : null)
                                .toList());
    }

    /** The group that is furthest behind comes first. */
    Map<String, Object> consumers() {
        List<ClusterHistory.Lag> lags =
                visit.admin().operations().lags(visit.query().required("topic"), List.of()).stream()
                        .sorted(Comparator.comparing(ClusterHistory.Lag::age)
                                .reversed()
                                .thenComparing(ClusterHistory.Lag::groupId))
                        .toList();
        return visit.query()
                .page(
                        lags,
                        lag -> Json.object(
                                "group", lag.groupId(),
                                "memberCount", lag.memberCount(),
                                "lag", lag.records(),
                                "lagSeconds", lag.age().toSeconds()));
    }
}
