package io.lograft.broker.mirror.check;

import io.lograft.broker.mirror.FindingKind;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.client.MirrorFinding;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.ProducedRecordSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.metadata.setting.TransactionSettingTable;
import io.lograft.model.ShellCommand;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the brokers' settings with which this cluster keeps less than the source, or refuses what the source accepts. A
 * mirror copies only the settings of topics and queues.
 *
 * @param source the settings of one broker of the source
 */
public record BrokerSettingFindings(SourceClusterClient.Settings source, BrokerSettings here) {
    /** A setting whose negative value means no limit, and what follows if it is lower here. */
    private record Limit(Setting<?> setting, FindingKind kind, String consequence) {}

    private static final List<Limit> LIMITS = List.of(
            new Limit(
                    GroupSettingTable.OFFSETS_RETENTION_MINUTES,
                    FindingKind.RETENTION_SHORTER,
                    "the offsets of idle groups expire earlier"),
            new Limit(
                    RetentionSettingTable.RETENTION_MS,
                    FindingKind.RETENTION_SHORTER,
                    "topics that are created here keep their records for less time"),
            new Limit(
                    RetentionSettingTable.RETENTION_BYTES,
                    FindingKind.RETENTION_SHORTER,
                    "topics that are created here keep fewer records"),
            new Limit(
                    ProducedRecordSettingTable.MESSAGE_BYTES_MAX,
                    FindingKind.SETTING_DIFFERS,
                    "topics that are created here refuse larger batches"),
            new Limit(
                    TransactionSettingTable.TRANSACTION_TIMEOUT_MAX,
                    FindingKind.SETTING_DIFFERS,
                    "producers that ask for a longer timeout are refused"));

    public Stream<MirrorFinding> all() {
        if (!source.refusal().isEmpty()) {
            return Stream.of(FindingKind.SETTING_DIFFERS.finding(
                    List.of(),
                    "the brokers' settings could not be compared: " + source.refusal(),
                    "at the source, give the mirror's user DescribeConfigs on the cluster"));
        }
        return Stream.of(
                        LIMITS.stream().flatMap(limit -> lower(limit).stream()),
                        cleanupPolicy().stream(),
                        creation().stream())
                .flatMap(Function.identity());
    }

    private Optional<MirrorFinding> lower(Limit limit) {
        return atSource(limit.setting())
                .filter(there -> there.matches("-?[0-9]{1,19}"))
                .filter(there ->
                        own(limit.setting()).filter(own -> isLower(own, there)).isPresent())
                .map(there -> finding(limit.kind(), limit.setting(), there, limit.consequence()));
    }

    private Optional<String> own(Setting<?> setting) {
        return here.text(setting)
                .map(setting::plainIfUnderstood)
                .or(() -> Optional.of(RetentionSettingTable.RETENTION_HOURS)
                        .filter(hours -> setting.keys().hours().equals(hours.key()))
                        .map(hours -> Long.toString(
                                Math.max(-1, Duration.ofHours(here.get(hours)).toMillis()))));
    }

    private static boolean isLower(String own, String there) {
        return !own.startsWith("-")
                && (there.startsWith("-") || new BigInteger(own).compareTo(new BigInteger(there)) < 0);
    }

    /** Kafka has the retention time in three units, and shows only those that are set or have a default. */
    private Optional<String> atSource(Setting<?> setting) {
        Optional<String> value = valueOf(setting.key());
        return !setting.equals(RetentionSettingTable.RETENTION_MS)
                ? value
                : value.or(() -> inMs("log.retention.minutes", Duration.ofMinutes(1)))
                        .or(() -> inMs(RetentionSettingTable.RETENTION_HOURS.key(), Duration.ofHours(1)));
    }

    private Optional<String> inMs(String key, Duration unit) {
        return valueOf(key)
                .filter(count -> count.matches("-?[0-9]{1,10}"))
                .map(count -> Long.toString(Math.max(-1, Long.parseLong(count) * unit.toMillis())));
    }

    private Optional<String> valueOf(String key) {
        return Optional.ofNullable(source.values().get(key)).filter(value -> !value.isEmpty());
    }

    private Optional<MirrorFinding> cleanupPolicy() {
        Setting<Set<String>> policy = RetentionSettingTable.CLEANUP_POLICY;
        return atSource(policy)
                .filter(there -> !here.get(policy).stream().allMatch(there::contains))
                .map(there -> finding(
                        FindingKind.RETENTION_SHORTER,
                        policy,
                        there,
                        "topics that are created here lose other records"));
    }

    private Optional<MirrorFinding> creation() {
        Setting<Boolean> creates = TopicSettingTable.CREATES_TOPICS;
        return atSource(creates)
                .filter(there -> Boolean.parseBoolean(there) && !here.get(creates))
                .map(there -> finding(
                        FindingKind.SETTING_DIFFERS,
                        creates,
                        there,
                        "clients cannot use a topic before it is created"));
    }

    private MirrorFinding finding(FindingKind kind, Setting<?> setting, String there, String consequence) {
        String assignment = setting.key() + "=" + there;
        return kind.finding(
                List.of(setting.key()),
                setting.key() + " is " + there + " at the source and "
                        + own(setting).orElse("not set") + " here, so " + consequence,
                setting.changesAtRunTime()
                        ? "run: " + ShellCommand.lograft("broker config").option("--set", assignment)
                        : "put " + assignment + " into each broker's file, and restart the brokers");
    }
}
