package io.lograft.broker.console;

import io.lograft.broker.console.ConsoleQueryParameters.Paged;
import io.lograft.broker.report.BalanceFindings;
import io.lograft.broker.report.BalanceJson;
import io.lograft.broker.report.ClusterFindings;
import io.lograft.broker.report.ClusterFindingsCollector;
import io.lograft.broker.report.ClusterJson;
import io.lograft.broker.report.Json;
import io.lograft.client.Admin;
import io.lograft.client.BalanceDescription;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Operations;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Builds the JSON for the web console's cluster overview, health, balance and event pages. */
record ConsoleClusterPages(Admin admin, ConsoleQueryParameters query, ClusterFindingsCollector collector) {
    record ClusterPage(
            String clusterId,
            int answeredBy,
            int metadataVersion,
            int topicCount,
            int partitionCount,
            List<String> troubles,
            ConsoleTopicPages.Load load,
            List<Integer> silentBrokers,
            List<ClusterJson.Broker> brokers) {}

    /** The balance page. Its status is empty if the cluster does not support healing yet, or has no controller. */
    record BalancePage(List<String> sentences, Optional<BalanceJson> status) {}

    record Health(List<String> troubles) {}

    record EventList(@Json.Flat Paged<ClusterEvent> page) {}

    record ClusterEvent(Instant timeMs, String kind, String text) {}

    ConsoleClusterPages(ConsoleRequest request) {
        this(request.admin(), request.query(), new ClusterFindingsCollector(request.admin(), request.findingRules()));
    }

    ClusterPage cluster() {
        ClusterFindings findings = collector.ofCluster();
        ClusterDescription cluster = findings.health().cluster();
        Operations.ClusterLoad load = admin.operations().load();
        return new ClusterPage(
                cluster.clusterId(),
                cluster.answeredBy(),
                cluster.metadataVersion(),
                cluster.topicCount(),
                cluster.partitionCount(),
                findings.sentences(),
                ConsoleTopicPages.json(
                        load.partitions().values().stream().reduce(Operations.Load.NONE, Operations.Load::plus)),
                load.silentBrokers(),
                cluster.brokers().stream().map(ClusterJson::broker).toList());
    }

    BalancePage balance() {
        Optional<BalanceDescription> status = BalanceFindings.fetchStatus(admin, admin.describeCluster(), "");
        return new BalancePage(status.map(BalanceFindings::sentences).orElse(List.of()), status.map(BalanceJson::of));
    }

    /** Returns the data for the health indicator on every page. */
    Health health() {
        return new Health(collector.ofCluster().sentences());
    }

    EventList events() {
        List<Operations.Event> events = admin.operations().events(0).reversed().stream()
                .filter(event -> query.matchesFilter(event.text()))
                .toList();
        return new EventList(query.page(events, event -> new ClusterEvent(event.time(), event.kind(), event.text())));
    }
}
