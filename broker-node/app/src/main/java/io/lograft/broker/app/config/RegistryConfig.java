package io.lograft.broker.app.config;

import io.lograft.metadata.setting.OperationsSettingTable;
import java.util.Optional;

/**
 * The built-in schema registry.
 *
 * @param listener of its REST API
 * @param isAsked false for the default listener, which is given up if its port is taken
 * @param replicationFactor of {@code __schemas}
 */
public record RegistryConfig(Optional<HostPort> listener, boolean isAsked, int replicationFactor) {
    /** A broker that names another registry leaves the default port to it, as that one may start later. */
    static RegistryConfig of(ConfigValues values) throws ConfigException {
        boolean isAsked = values.isChosen(ConfigKeys.LISTENERS);
        boolean hasOther = values.optional(ConfigKeys.SCHEMA_REGISTRY_URL).isPresent();
        return new RegistryConfig(
                values.value(ConfigKeys.LISTENERS).registry().filter(listener -> isAsked || !hasOther),
                isAsked,
                values.value(OperationsSettingTable.SCHEMAS_REPLICATION));
    }
}
