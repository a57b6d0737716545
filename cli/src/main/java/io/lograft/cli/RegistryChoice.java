package io.lograft.cli;

import io.lograft.broker.app.schema.HttpRegistry;
import io.lograft.broker.app.schema.RegistryAddress;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.Operations;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The schema registry by which a command decodes: that of its options, of the environment, or of the brokers. */
public record RegistryChoice(Optional<String> urls, Optional<Path> securityDirectory) {
    private static final String SETTING = "schema.registry.url";

    /** Empty if it is the cluster's own registry. */
    public Optional<HttpRegistry> other(CliContext context, Lograft cluster) {
        Optional<String> chosen = urls.or(
                        () -> Optional.ofNullable(context.environment().get("LOGRAFT_SCHEMA_REGISTRY_URL"))
                                .filter(variable -> !variable.isBlank()))
                .or(() -> brokersUrls(cluster));
        if (chosen.isEmpty() && securityDirectory.isPresent()) {
            throw new CliFailure(CliFailure.USAGE, "--schema-registry-security needs --schema-registry URL");
        }
        return chosen.map(other -> new HttpRegistry(addresses(other), securityDirectory));
    }

    private static List<RegistryAddress> addresses(String urls) {
        try {
            return RegistryAddress.parseAll(urls);
        } catch (IllegalArgumentException e) {
            throw new CliFailure(CliFailure.USAGE, "--schema-registry: " + e.getMessage());
        }
    }

    /** Empty also for a user who may not read the settings of brokers, as most consumers may not. */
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
                .filter(setting -> setting.name().equals(SETTING))
                .map(Operations.Setting::value)
                .filter(value -> !value.isEmpty())
                .findFirst();
    }
}
