package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.report.BrokerFindings;
import io.lograft.broker.report.ClusterJson;
import io.lograft.broker.report.Json;
import io.lograft.client.Admin;
import io.lograft.client.BrokerFencing;
import io.lograft.client.ClusterDescription;
import io.lograft.client.LograftException;
import io.lograft.client.Operations;
import io.lograft.model.ErrorCode;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The JSON of a broker's page. What the cluster knows of the broker is shown also while the broker does not answer. */
record BrokerPages(Visit visit) {

    Map<String, Object> broker() {
        Admin admin = visit.admin();
        long id = visit.query().number("id");
        ClusterDescription cluster = admin.describeCluster();
        ClusterDescription.Broker broker = cluster.brokers().stream()
                .filter(one -> one.id() == id)
                .findFirst()
                .orElseThrow(() -> new LograftException(ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + id));
        Map<String, Object> page = ClusterJson.broker(broker);
        page.put("absence", broker.isFenced() || broker.isDraining() ? absence(broker.id()) : null);
        page.put("nextSteps", BrokerFindings.nextSteps(cluster, broker));
        page.put("denial", visit.denial(Operation.ALTER, Resource.CLUSTER));
        try {
            page.put("own", broker.isFenced() ? null : own(broker.id()));
            page.put("silence", null);
        } catch (LograftException failed) {
            if (failed.code().isDenial()) {
                throw failed;
            }
            // It may have died so recently that the controller has not noticed.
            page.put("own", null);
            page.put("silence", failed.reason());
        }
        return page;
    }

    private Map<String, Object> absence(int id) {
        return visit.admin().describeFencing().stream()
                .filter(fencing -> fencing.brokerId() == id)
                .findFirst()
                .map(BrokerPages::json)
                .orElse(null);
    }

    private static Map<String, Object> json(BrokerFencing fencing) {
        return Json.object(
                "reason", fencing.reason(),
                "sinceMs", fencing.since().map(Instant::toEpochMilli).orElse(null),
                "ageMs", fencing.since().map(BrokerPages::ageMs).orElse(null));
    }

    /** What only the broker itself knows. */
    private Map<String, Object> own(int id) {
        Operations operations = visit.admin().operations();
        List<Map<String, Object>> directories = visit.admin().describeLogDirectories(id).directories().stream()
                .map(directory -> Json.object(
                        "path", directory.path(),
                        "state", directory.state(),
                        "replicaCount", directory.replicaCount(),
                        "sizeBytes", directory.sizeBytes(),
                        "usableBytes", directory.usableBytes(),
                        "totalBytes", directory.totalBytes()))
                .toList();
        boolean maySeeSettings = visit.caller().may(Operation.DESCRIBE_CONFIGS, Resource.CLUSTER);
        return Json.object(
                "directories", directories,
                "settings", ClusterJson.settings(maySeeSettings ? operations.brokerSettings(id) : List.of()),
                "process",
                        operations.runningBrokers().stream()
                                .filter(one -> one.brokerId() == id)
                                .findFirst()
                                .map(BrokerPages::json)
                                .orElse(null));
    }

    private static Map<String, Object> json(Operations.RunningBroker process) {
        return Json.object(
                "version", process.version(),
                "javaVersion", process.javaVersion(),
                "uptimeMs", ageMs(process.started()),
                "coreCount", process.coreCount(),
                "heapUsedBytes", process.heapUsedBytes(),
                "heapMaxBytes", process.heapMaxBytes());
    }

    private static long ageMs(Instant since) {
        return Math.max(0, System.currentTimeMillis() - since.toEpochMilli());
    }
}
