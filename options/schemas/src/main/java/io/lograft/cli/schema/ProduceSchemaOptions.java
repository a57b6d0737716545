package io.lograft.cli.schema;

import io.lograft.broker.schema.SchemaRecordEncoder;
import io.lograft.cli.CliFailure;
import io.lograft.cli.produce.ProduceEncodingOptions;
import io.lograft.client.Lograft;
import io.lograft.client.ProducerRecord;
import io.lograft.client.SchemaAdmin;
import io.lograft.model.ErrorCode;
import io.lograft.model.SchemaVersion;
import io.lograft.record.RecordHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/**
 * The options of the {@code produce} command for serializing JSON input with a schema from the cluster's schema
 * registry.
 */
public final class ProduceSchemaOptions implements ProduceEncodingOptions {
    private static final Pattern NUMBERED = Pattern.compile("(.+)@([0-9]{1,9})");

    @Option(
            names = "--schema",
            paramLabel = "SUBJECT[@VERSION]",
            description =
                    "Each value is JSON. Encode it by this schema of the cluster's registry. Default version: the latest.")
    private String ofValues;

    @Option(names = "--key-schema", paramLabel = "SUBJECT[@VERSION]", description = "The same for keys.")
    private String ofKeys;

    @Option(
            names = "--message-type",
            paramLabel = "NAME",
            description = "The full name of the values' Protobuf message. Default: the first one of the schema.")
    private String messageType = "";

    /** Null keys and values stay null. */
    @Override
    public UnaryOperator<ProducerRecord> encoding(Lograft cluster) {
        if (ofValues == null && !messageType.isEmpty()) {
            throw new CliFailure(CliFailure.USAGE, "--message-type is only used with --schema");
        }
        if (ofKeys == null && ofValues == null) {
            return UnaryOperator.identity();
        }
        UnaryOperator<byte[]> keys = encoding(cluster, "key", ofKeys, "");
        UnaryOperator<byte[]> values = encoding(cluster, "value", ofValues, messageType);
        return plain -> withContent(plain, keys.apply(plain.key()), values.apply(plain.value()));
    }

    private static UnaryOperator<byte[]> encoding(Lograft cluster, String part, String schema, String typeName) {
        if (schema == null) {
            return UnaryOperator.identity();
        }
        SchemaRecordEncoder encoder = encoder(cluster.admin().schemas(), schema, typeName);
        return json -> {
            try {
                return json == null
                        ? null
                        : encoder.encode(StandardCharsets.UTF_8
                                .newDecoder()
                                .decode(ByteBuffer.wrap(json))
                                .toString());
            } catch (CharacterCodingException binary) {
                throw new IllegalArgumentException("its " + part + " is not UTF-8 text", binary);
            } catch (IOException misfit) {
                throw new IllegalArgumentException("its " + part + " " + misfit.getMessage(), misfit);
            }
        };
    }

    private static SchemaRecordEncoder encoder(SchemaAdmin schemas, String schema, String typeName) {
        Matcher numbered = NUMBERED.matcher(schema);
        SchemaVersion version = numbered.matches()
                ? schemas.version(numbered.group(1), Integer.parseInt(numbered.group(2)))
                : schemas.version(schema, SchemaVersion.LATEST);
        try {
            return SchemaRecordEncoder.of(schemas, version, typeName);
        } catch (IOException unusable) {
            throw new CliFailure(ErrorCode.INVALID_SCHEMA.name(), unusable.getMessage());
        }
    }

    private static ProducerRecord withContent(ProducerRecord plain, byte[] key, byte[] value) {
        ProducerRecord record = ProducerRecord.of(plain.topic(), key, value);
        for (RecordHeader header : plain.headers()) {
            record = record.withHeader(header.key(), header.value());
        }
        record = plain.partition() == ProducerRecord.ANY_PARTITION ? record : record.withPartition(plain.partition());
        return plain.timestampMs() == ProducerRecord.NOW ? record : record.withTimestamp(plain.timestampMs());
    }
}
