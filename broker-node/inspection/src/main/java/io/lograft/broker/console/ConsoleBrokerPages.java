package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.report.BalanceFindings;
import io.lograft.broker.report.BalanceJson;
import io.lograft.broker.report.ClusterJson;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.SickBrokerFindings;
import io.lograft.broker.report.UnavailableBrokerAdvice;
import io.lograft.client.Admin;
import io.lograft.client.BalanceDescription;
import io.lograft.client.ClusterDescription;
import io.lograft.client.LograftException;
import io.lograft.client.Operations;
import io.lograft.metadata.control.DynamicSettings;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingSection;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.ErrorCode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Builds the JSON for a broker's page in the web console. It shows the cluster's view of the broker even if the broker
 * does not respond.
 */
record ConsoleBrokerPages(ConsoleRequest visit) {

    record BrokerPage(
            @Json.Flat ClusterJson.Broker broker,
            Optional<Absence> absence,
            Optional<BalanceJson.BrokerFate> fate,
            List<String> nextSteps,
            Optional<String> denial,
            Optional<LocalView> own,
            Optional<String> silence) {}

    record Absence(String reason, Optional<Instant> sinceMs, Optional<Long> ageMs) {}

    /** The details that only the broker itself can report. */
    record LocalView(
            List<Directory> directories,
            List<Operations.Setting> settings,
            SettingChoices choices,
            Optional<BrokerProcess> process) {}

    /** The keys that can be changed at run time for all brokers and for one, and why this user may not change them. */
    record SettingChoices(List<String> forAll, List<String> forOne, Optional<String> denial) {}

    record Directory(String path, String state, int replicaCount, long sizeBytes, long usableBytes, long totalBytes) {}

    record BrokerProcess(
            String version, String javaVersion, long uptimeMs, int coreCount, long heapUsedBytes, long heapMaxBytes) {}

    BrokerPage broker() {
        Admin admin = visit.admin();
        long id = visit.query().number("id");
        ClusterDescription cluster = admin.describeCluster();
        ClusterDescription.Broker broker = cluster.brokers().stream()
                .filter(one -> one.id() == id)
                .findFirst()
                .orElseThrow(() -> new LograftException(ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + id));
        Optional<BalanceDescription.Broker> fate =
                BalanceFindings.fetchStatus(admin, cluster, "").flatMap(status -> status.broker(broker.id()));
        Optional<Absence> absence = broker.isFenced() || broker.isDraining()
                ? absence(broker.id(), fate.flatMap(BalanceDescription.Broker::downSince))
                : Optional.empty();
        Optional<LocalView> own = Optional.empty();
        Optional<String> silence = Optional.empty();
        try {
            own = broker.isFenced() ? Optional.empty() : Optional.of(localView(broker));
        } catch (LograftException failed) {
            if (failed.code().isDenial()) {
                throw failed;
            }
            // It may have died so recently that the controller has not noticed.
            silence = Optional.of(failed.reason());
        }
        return new BrokerPage(
                ClusterJson.broker(broker),
                absence,
                fate.map(BalanceJson::broker),
                UnavailableBrokerAdvice.nextSteps(cluster, broker),
                visit.denial(Operation.ALTER, Resource.CLUSTER),
                own,
                silence);
    }

    /**
     * Returns why and since when a broker is fenced or draining. It falls back on the controller's time if the
     * responding broker started later.
     */
    private Optional<Absence> absence(int id, Optional<Instant> downSince) {
        return visit.admin().describeFencing().stream()
                .filter(fencing -> fencing.brokerId() == id)
                .findFirst()
                .map(fencing -> {
                    Optional<Instant> since = fencing.since().or(() -> downSince);
                    return new Absence(fencing.reason(), since, since.map(ConsoleBrokerPages::ageMs));
                });
    }

    private LocalView localView(ClusterDescription.Broker broker) {
        SickBrokerFindings.checkResponsive(broker);
        int id = broker.id();
        Operations operations = visit.admin().operations();
        List<Directory> directories = visit.admin().describeLogDirectories(id).directories().stream()
                .map(one -> new Directory(
                        one.path(),
                        SickBrokerFindings.state(broker, one),
                        one.replicaCount(),
                        one.sizeBytes(),
                        one.usableBytes(),
                        one.totalBytes()))
                .toList();
        boolean maySeeSettings = visit.caller().may(Operation.DESCRIBE_CONFIGS, Resource.CLUSTER);
        return new LocalView(
                directories,
                maySeeSettings ? operations.brokerSettings(id) : List.of(),
                settingChoices(),
                operations.runningBrokers().stream()
                        .filter(one -> one.brokerId() == id)
                        .findFirst()
                        .map(ConsoleBrokerPages::json));
    }

    private SettingChoices settingChoices() {
        List<Setting<?>> changeable = SettingTable.ofBrokers().values().stream()
                .filter(Setting::changesAtRunTime)
                .toList();
        return new SettingChoices(
                changeable.stream().map(Setting::key).toList(),
                changeable.stream()
                        .filter(setting -> !DynamicSettings.isOnlyForAllBrokers(setting))
                        .filter(setting -> setting.section() != SettingSection.POLICIES)
                        .map(Setting::key)
                        .toList(),
                visit.denial(Operation.ALTER_CONFIGS, Resource.CLUSTER));
    }

    private static BrokerProcess json(Operations.RunningBroker process) {
        return new BrokerProcess(
                process.version(),
                process.javaVersion(),
                ageMs(process.started()),
                process.coreCount(),
                process.heapUsedBytes(),
                process.heapMaxBytes());
    }

    private static long ageMs(Instant since) {
        return Math.max(0, System.currentTimeMillis() - since.toEpochMilli());
    }
}
