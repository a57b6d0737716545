package io.lograft.cli.schema;

import io.lograft.broker.app.schema.ExternalRegistryAddress;
import io.lograft.broker.app.schema.external.SchemaRegistryHttpClient;
import io.lograft.broker.decode.RecordDecoder;
import io.lograft.broker.schema.SchemaRecordDecoder;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.consume.ConsumeDecodingOptions;
import io.lograft.client.Lograft;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The options of the {@code consume} command that turn on decoding of keys and values by their schemas, and choose the
 * schema registry.
 */
public final class ConsumeSchemaDecodeOptions implements ConsumeDecodingOptions {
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

    @Override
    public Optional<RecordDecoder> decoder(CliContext context, Lograft cluster) {
        if (!isDecoding) {
            if (urls != null || securityDirectory != null) {
                throw new CliFailure(CliFailure.USAGE, "a schema registry is only used with --decode");
            }
            return Optional.empty();
        }
        Optional<ExternalRegistryAddress> registry = new CliSchemaRegistryLocator(
                        Optional.ofNullable(urls), Optional.ofNullable(securityDirectory))
                .externalRegistry(context, cluster);
        return Optional.of(registry.map(
                        address -> SchemaRegistryHttpClient.of(address).decoder(PAYLOAD_BYTES_MAX))
                .orElseGet(() -> SchemaRecordDecoder.builtIn(cluster.admin().schemas(), PAYLOAD_BYTES_MAX)));
    }
}
