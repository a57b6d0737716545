package io.lograft.broker.kafka.security;

import io.lograft.broker.access.Audit;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;

/** Describes changes of settings in the audit log. The requests' own texts would show secrets. Pure. */
final class ChangeDetails {
    /** By their numbers in IncrementalAlterConfigs. */
    private static final List<String> OPERATIONS = List.of("set", "delete", "append", "subtract");

    private ChangeDetails() {}

    static String of(CreateTopicsRequestData.CreatableTopic topic) {
        return "partitions: " + topic.numPartitions() + ", replication factor: " + topic.replicationFactor()
                + topic.configs().stream()
                        .map(config -> ", " + Audit.setting(config.name(), config.value()))
                        .collect(Collectors.joining());
    }

    static String of(AlterConfigsRequestData.AlterConfigsResource owner) {
        return "replace all settings of '" + owner.resourceName() + "' with: "
                + owner.configs().stream()
                        .map(config -> Audit.setting(config.name(), config.value()))
                        .collect(Collectors.joining(", "));
    }

    static String of(IncrementalAlterConfigsRequestData.AlterConfigsResource owner) {
        return "settings of '" + owner.resourceName() + "': "
                + owner.configs().stream()
                        .map(config -> operation(config.configOperation()) + " "
                                + (config.value() == null
                                        ? config.name()
                                        : Audit.setting(config.name(), config.value())))
                        .collect(Collectors.joining(", "));
    }

    private static String operation(byte number) {
        return number >= 0 && number < OPERATIONS.size() ? OPERATIONS.get(number) : "operation " + number;
    }
}
