package io.lograft.cli.schema;

import io.lograft.broker.app.schema.ExternalRegistryAddress;
import io.lograft.broker.app.schema.SchemaRegistryUrl;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.Operations;
import io.lograft.metadata.setting.OperationsSettingTable;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Resolves which schema registry a CLI command uses: the one in its options, else in the environment, else in the
 * brokers' settings.
 */
public record CliSchemaRegistryLocator(Optional<String> urls, Optional<Path> securityDirectory) {
    /** Returns the external registry, or empty if the cluster's built-in registry applies. */
    public Optional<ExternalRegistryAddress> externalRegistry(CliContext context, Lograft cluster) {
        Optional<String> chosen = urls.or(
                        () -> Optional.ofNullable(context.environment().get("LOGRAFT_SCHEMA_REGISTRY_URL"))
                                .filter(variable -> !variable.isBlank()))
                .or(() -> brokersUrls(cluster));
        if (chosen.isEmpty() && securityDirectory.isPresent()) {
            throw new CliFailure(CliFailure.USAGE, "--schema-registry-security needs --schema-registry URL");
        }
        return chosen.map(other -> new ExternalRegistryAddress(addresses(other), securityDirectory));
    }

    private static List<SchemaRegistryUrl> addresses(String urls) {
        try {
            return SchemaRegistryUrl.parseAll(urls);
        } catch (IllegalArgumentException e) {
            throw new CliFailure(CliFailure.USAGE, "--schema-registry: " + e.getMessage());
        }
    }

    /**
     * Returns the brokers' registry URLs. Empty if none is set, or if the user may not read broker settings, as is
     * usual for consumers.
     */
    private static Optional<String> brokersUrls(Lograft cluster) {
        List<Operations.Setting> settings;
        try {
            int broker = cluster.admin().describeCluster().answeredBy();
            settings = cluster.admin().operations().brokerSettings(broker);
        } catch (LograftException e) {
            if (!e.code().isDenial()) {
                throw e;
            }
            return Optional.empty();
        }
        return settings.stream()
                .filter(setting -> setting.name().equals(OperationsSettingTable.SCHEMA_REGISTRY_URL.key()))
                .map(Operations.Setting::value)
                .filter(value -> !value.isEmpty())
                .findFirst();
    }
}
