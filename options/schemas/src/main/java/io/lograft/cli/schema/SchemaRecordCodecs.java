package io.lograft.cli.schema;

import io.lograft.broker.app.schema.ExternalRegistryAddress;
import io.lograft.broker.app.schema.external.SchemaRegistryHttpClient;
import io.lograft.broker.decode.RecordDecoder;
import io.lograft.broker.schema.SchemaRecordDecoder;
import io.lograft.broker.schema.SchemaRecordEncoder;
import io.lograft.cli.CliFailure;
import io.lograft.cli.RecordCodecs;
import io.lograft.client.Lograft;
import io.lograft.client.SchemaAdmin;
import io.lograft.model.ErrorCode;
import io.lograft.model.SchemaVersion;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Encodes the records of {@code produce}, and decodes those of {@code consume}, by the schemas of a registry. */
public final class SchemaRecordCodecs implements RecordCodecs {
    private static final Pattern NUMBERED = Pattern.compile("(.+)@([0-9]{1,9})");

    @Override
    public Encoder encoder(Lograft cluster, String schema, String typeName) {
        SchemaAdmin schemas = cluster.admin().schemas();
        Matcher numbered = NUMBERED.matcher(schema);
        SchemaVersion version = numbered.matches()
                ? schemas.version(numbered.group(1), Integer.parseInt(numbered.group(2)))
                : schemas.version(schema, SchemaVersion.LATEST);
        try {
            return SchemaRecordEncoder.of(schemas, version, typeName)::encode;
        } catch (IOException unusable) {
            throw new CliFailure(ErrorCode.INVALID_SCHEMA.name(), unusable.getMessage());
        }
    }

    @Override
    public RecordDecoder decoder(Lograft cluster, Optional<ExternalRegistryAddress> registry, int payloadBytesMax) {
        return registry.map(address -> SchemaRegistryHttpClient.of(address).decoder(payloadBytesMax))
                .orElseGet(() -> SchemaRecordDecoder.builtIn(cluster.admin().schemas(), payloadBytesMax));
    }
}
