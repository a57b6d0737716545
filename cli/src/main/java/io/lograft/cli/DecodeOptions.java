package io.lograft.cli;

import io.lograft.broker.app.schema.HttpRegistry;
import io.lograft.broker.app.schema.RegistryAddress;
import io.lograft.broker.schema.RecordDecoder;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.Operations;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of {@code consume} that choose a schema registry. */
final class DecodeOptions {
    private static final String SETTING = "schema.registry.url";
    private static final int PAYLOAD_BYTES_MAX = 16 << 20;

    @Option(
            names = "--decode",
            description = "Print Avro, Protobuf and JSON Schema keys and values as JSON, by a schema registry.")
    private boolean isDecoding;

    @Option(
            names = "--schema-registry",
            paramLabel = "URL",
            description = "The registry for --decode. Default: LOGRAFT_SCHEMA_REGISTRY_URL, or else the broker's"
                    + " schema.registry.url, or else the cluster's own registry.")
    private String urls;

    @Option(
            names = "--schema-registry-security",
            paramLabel = "DIR",
            description = "The registry's security directory. Each file is optional: ca.crt, user and password, token,"
                    + " tls.crt and tls.key.")
    private Path securityDirectory;

    RecordDecoding decoding(CliContext context, Lograft cluster) {
        if (!isDecoding) {
            if (urls != null || securityDirectory != null) {
                throw new CliFailure(CliFailure.USAGE, "a schema registry is only used with --decode");
            }
            return RecordDecoding.none();
        }
        Optional<String> chosen = Optional.ofNullable(urls)
                .or(() -> Optional.ofNullable(context.environment().get("LOGRAFT_SCHEMA_REGISTRY_URL"))
                        .filter(variable -> !variable.isBlank()))
                .or(() -> brokersUrls(cluster));
        if (chosen.isEmpty() && securityDirectory != null) {
            throw new CliFailure(CliFailure.USAGE, "--schema-registry-security needs --schema-registry URL");
        }
        RecordDecoder decoder = chosen.map(
                        other -> new HttpRegistry(addresses(other), Optional.ofNullable(securityDirectory))
                                .decoder(PAYLOAD_BYTES_MAX))
                .orElseGet(() -> RecordDecoder.builtIn(cluster.admin().schemas(), PAYLOAD_BYTES_MAX));
        return RecordDecoding.by(decoder, context.err());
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
