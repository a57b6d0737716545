package io.lograft.broker.kafka.security;

import io.lograft.broker.access.AuditLogger;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;

/**
 * Formats the config changes in Kafka admin requests for the audit log. The requests' own string forms would reveal
 * secrets. Pure.
 */
final class ConfigChangeAuditFormatter {
    /** The operation names, indexed by their codes in IncrementalAlterConfigs. */
    private static final List<String> OPERATIONS = List.of("set", "delete", "append", "subtract");

    private ConfigChangeAuditFormatter() {}

    static String of(CreateTopicsRequestData.CreatableTopic topic) {
        return "partitions: " + topic.numPartitions() + ", replication factor: " + topic.replicationFactor()
                + topic.configs().stream()
                        .map(config -> ", " + AuditLogger.setting(config.name(), config.value()))
                        .collect(Collectors.joining());
    }

    static String of(AlterConfigsRequestData.AlterConfigsResource owner) {
        return "replace all settings of '" + owner.resourceName() + "' with: "
                + owner.configs().stream()
                        .map(config -> AuditLogger.setting(config.name(), config.value()))
                        .collect(Collectors.joining(", "));
    }

    static String of(IncrementalAlterConfigsRequestData.AlterConfigsResource owner) {
        return "settings of '" + owner.resourceName() + "': "
                + owner.configs().stream()
                        .map(config -> operation(config.configOperation()) + " "
                                + (config.value() == null
                                        ? config.name()
                                        : AuditLogger.setting(config.name(), config.value())))
                        .collect(Collectors.joining(", "));
    }

    private static String operation(byte number) {
        return number >= 0 && number < OPERATIONS.size() ? OPERATIONS.get(number) : "operation " + number;
    }
}
