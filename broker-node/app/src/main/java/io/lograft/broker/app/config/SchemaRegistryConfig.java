package io.lograft.broker.app.config;

import io.lograft.metadata.setting.OperationsSettingTable;
import java.util.Optional;

/**
 * The broker's configuration of the built-in schema registry.
 *
 * @param listener the address of the registry's REST API
 * @param isRequired whether the listener's port must be free. False for the default port, which is skipped if it is in
 *     use: the container image lists that port, and the container may share its network with another registry
 * @param replicationFactor the replication factor of {@code __schemas}
 */
public record SchemaRegistryConfig(Optional<HostPort> listener, boolean isRequired, int replicationFactor) {
    private static final int USUAL_PORT = 8081;

    /** A broker that names another registry leaves the default port to it, as that one may start later. */
    static SchemaRegistryConfig of(BrokerConfigValues values) throws ConfigException {
        boolean isExplicit = values.isNonDefault(BrokerConfigKeys.LISTENERS);
        boolean hasOther = values.optional(BrokerConfigKeys.SCHEMA_REGISTRY_URL).isPresent();
        Optional<HostPort> listener =
                values.value(BrokerConfigKeys.LISTENERS).registry().filter(listed -> isExplicit || !hasOther);
        return new SchemaRegistryConfig(
                listener,
                listener.filter(listed -> listed.port() != USUAL_PORT).isPresent(),
                values.value(OperationsSettingTable.SCHEMAS_REPLICATION));
    }
}
