package io.lograft.cli.produce;

import io.lograft.cli.CliFailure;
import io.lograft.cli.RecordCodecs;
import io.lograft.client.Lograft;
import io.lograft.client.ProducerRecord;
import io.lograft.record.RecordHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Option;

/**
 * The options of the {@code produce} command for serializing JSON input with a schema from the cluster's schema
 * registry.
 */
final class ProduceSchemaOptions {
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

    /**
     * Returns a function that encodes a record, and throws IllegalArgumentException if it does not match the schema.
     * Null keys and values stay null.
     */
    UnaryOperator<ProducerRecord> encoding(RecordCodecs codecs, Lograft cluster) {
        if (ofValues == null && !messageType.isEmpty()) {
            throw new CliFailure(CliFailure.USAGE, "--message-type is only used with --schema");
        }
        if (ofKeys == null && ofValues == null) {
            return UnaryOperator.identity();
        }
        UnaryOperator<byte[]> keys = encoding(codecs, cluster, "key", ofKeys, "");
        UnaryOperator<byte[]> values = encoding(codecs, cluster, "value", ofValues, messageType);
        return plain -> withContent(plain, keys.apply(plain.key()), values.apply(plain.value()));
    }

    private static UnaryOperator<byte[]> encoding(
            RecordCodecs codecs, Lograft cluster, String part, String schema, String typeName) {
        if (schema == null) {
            return UnaryOperator.identity();
        }
        RecordCodecs.Encoder encoder = codecs.encoder(cluster, schema, typeName);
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

    private static ProducerRecord withContent(ProducerRecord plain, byte[] key, byte[] value) {
        ProducerRecord record = ProducerRecord.of(plain.topic(), key, value);
        for (RecordHeader header : plain.headers()) {
            record = record.withHeader(header.key(), header.value());
        }
        record = plain.partition() == ProducerRecord.ANY_PARTITION ? record : record.withPartition(plain.partition());
        return plain.timestampMs() == ProducerRecord.NOW ? record : record.withTimestamp(plain.timestampMs());
    }
}
