package io.lograft.broker.console;

import io.lograft.broker.report.ClusterJson;
import io.lograft.broker.report.HealthReport;
import io.lograft.broker.report.Json;
import io.lograft.client.Admin;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Operations;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The JSON of the pages about the cluster as a whole, and events. */
record ClusterPages(Admin admin, Query query) {
    ClusterPages(Visit visit) {
        this(visit.admin(), visit.query());
    }

    Map<String, Object> cluster() {
        HealthReport health = HealthReport.ask(admin);
        ClusterDescription cluster = health.cluster();
        Operations.ClusterLoad load = admin.operations().load();
        return Json.object(
                "clusterId", cluster.clusterId(),
                "answeredBy", cluster.answeredBy(),
                "metadataVersion", cluster.metadataVersion(),
                "topicCount", cluster.topicCount(),
                "partitionCount", cluster.partitionCount(),
                "troubles", health.troubles(Instant.now()),
                "load",
                        TopicPages.json(load.partitions().values().stream()
                                .reduce(Operations.Load.NONE, Operations.Load::plus)),
                "silentBrokers", load.silentBrokers(),
                "brokers", cluster.brokers().stream().map(ClusterJson::broker).toList());
    }

    /** For the mark that every page has. */
    Map<String, Object> health() {
        return Json.object("troubles", HealthReport.ask(admin).troubles(Instant.now()));
    }

    Map<String, Object> events() {
        List<Operations.Event> events = admin.operations().events(0).reversed().stream()
                .filter(event -> query.admits(event.text()))
                .toList();
        return query.page(
                events,
                event ->
                        Json.object("timeMs", event.time().toEpochMilli(), "kind", event.kind(), "text", event.text()));
    }
}
