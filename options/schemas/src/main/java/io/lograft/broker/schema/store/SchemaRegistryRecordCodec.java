package io.lograft.broker.schema.store;

import com.google.protobuf.InvalidProtocolBufferException;
import io.lograft.broker.schema.registry.SchemaId;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryMerge;
import io.lograft.broker.schema.registry.SchemaRegistryRecord;
import io.lograft.broker.schema.registry.SubjectAndVersion;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.proto.v1.SchemaLogEntry;
import io.lograft.proto.v1.SchemaLogSnapshot;
import io.lograft.proto.v1.SchemaLogValue;
import io.lograft.record.BatchFault;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.wire.WireSchemas;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Converts the schema registry's records to and from the entries of {@code __schemas} and of backups. The key format
 * must never change: compaction compares key bytes, so a deleted schema would reappear.
 */
public final class SchemaRegistryRecordCodec {
    private static final SchemaLogValue REMOVED = SchemaLogValue.getDefaultInstance();

    private SchemaRegistryRecordCodec() {}

    static SchemaLogEntry encode(SchemaRegistryRecord record) {
        SchemaLogValue.Builder value = SchemaLogValue.newBuilder();
        String key = switch (record) {
            case SchemaRegistryRecord.Schema schema -> {
                value.getSchemaBuilder()
                        .setContent(WireSchemas.message(schema.definition()))
                        .setGuid(schema.guid())
                        .setFingerprint(schema.fingerprint());
                yield keyOf(schema.id());
            }
            case SchemaRegistryRecord.Version version -> {
                value.getVersionBuilder().setId(version.idNumber()).setIsDeleted(version.isDeleted());
                yield keyOf(version.name());
            }
            case SchemaRegistryRecord.Config(SubjectName owner, Map<String, String> settings) -> {
                value.getConfigBuilder().putAllSettings(new TreeMap<>(settings));
                yield "config " + owner.context() + " 0 " + owner.name();
            }
            case SchemaRegistryRecord.HighestId(SchemaId id) -> {
                value.setHighestId(id.number());
                yield "highest " + id.context() + " 0 ";
            }
            case SchemaRegistryRecord.NoSchema(SchemaId id) -> keyOf(id);
            case SchemaRegistryRecord.NoVersion(SubjectAndVersion name) -> keyOf(name);
        };
        return SchemaLogEntry.newBuilder().setKey(key).setValue(value).build();
    }

    private static String keyOf(SchemaId id) {
        return "schema " + id.context() + " " + id.number() + " ";
    }

    private static String keyOf(SubjectAndVersion name) {
        return "version " + name.subject().context() + " " + name.number() + " "
                + name.subject().name();
    }

    /** Throws for a key of a later release, as deciding without it could give an id twice. */
    static SchemaRegistryRecord decode(SchemaLogEntry entry) {
        String[] key = entry.getKey().split(" ", 4);
        if (key.length < 4) {
            throw unknown(entry);
        }
        SchemaLogValue value = entry.getValue();
        SchemaId id = new SchemaId(key[1], Integer.parseInt(key[2]));
        SubjectName subject = new SubjectName(key[1], key[3]);
        SubjectAndVersion version = new SubjectAndVersion(subject, id.number());
        return switch (key[0]) {
            case "schema" ->
                value.equals(REMOVED)
                        ? new SchemaRegistryRecord.NoSchema(id)
                        : new SchemaRegistryRecord.Schema(
                                id,
                                value.getSchema().getGuid(),
                                WireSchemas.definition(value.getSchema().getContent()),
                                value.getSchema().getFingerprint());
            case "version" ->
                value.equals(REMOVED)
                        ? new SchemaRegistryRecord.NoVersion(version)
                        : new SchemaRegistryRecord.Version(
                                version,
                                value.getVersion().getId(),
                                value.getVersion().getIsDeleted());
            case "config" ->
                new SchemaRegistryRecord.Config(subject, value.getConfig().getSettingsMap());
            case "highest" -> new SchemaRegistryRecord.HighestId(new SchemaId(key[1], value.getHighestId()));
            default -> throw unknown(entry);
        };
    }

    private static SchemaRegistryException unknown(SchemaLogEntry entry) {
        return SchemaRegistryErrorCode.STORE.because(
                "the registry has a record with the key '" + entry.getKey() + "', which only a newer Lograft reads");
    }

    static List<SchemaLogEntry> entriesOf(RecordBatch batch) throws IOException {
        List<SchemaLogEntry> entries = new ArrayList<>();
        RecordCursor records = batch.records();
        while (records.advance()) {
            if (!records.record().hasKey() || !records.record().hasValue()) {
                throw new IOException("the record at offset " + records.record().offset() + " lacks a key or a value");
            }
            entries.add(SchemaLogEntry.newBuilder()
                    .setKey(new String(records.record().key(), StandardCharsets.UTF_8))
                    .setValue(SchemaLogValue.parseFrom(records.record().valueBuffer()))
                    .build());
        }
        check(records.fault());
        return entries;
    }

    static void check(Optional<BatchFault> fault) throws IOException {
        if (fault.isPresent()) {
            throw new IOException(fault.get().message());
        }
    }

    /** The records in a batch of {@code __schemas}. Throws for a batch that no registry has written. */
    public static List<SchemaRegistryRecord> recordsOf(RecordBatch batch) throws IOException {
        try {
            return entriesOf(batch).stream()
                    .map(SchemaRegistryRecordCodec::decode)
                    .toList();
        } catch (IOException | SchemaRegistryException | NumberFormatException foreign) {
            throw new IOException(
                    "the batch at offset " + batch.baseOffset() + " is not one of a schema registry: "
                            + foreign.getMessage(),
                    foreign);
        }
    }

    /** The whole registry, for a backup. */
    public static byte[] snapshotOf(SchemaRegistryImage image) {
        SchemaLogSnapshot.Builder snapshot = SchemaLogSnapshot.newBuilder();
        image.toRecords().forEach(record -> snapshot.addEntries(encode(record)));
        return snapshot.build().toByteArray();
    }

    /** The registry that a backup holds. */
    public static SchemaRegistryImage imageOf(ByteBuffer snapshot) throws InvalidProtocolBufferException {
        return SchemaRegistryImage.EMPTY.apply(SchemaLogSnapshot.parseFrom(snapshot).getEntriesList().stream()
                .map(SchemaRegistryRecordCodec::decode)
                .toList());
    }

    /** The content of a backup, in parts that each fit into a batch. */
    public static List<SchemaRegistryMerge> partsOf(ByteBuffer snapshot) throws InvalidProtocolBufferException {
        List<SchemaRegistryMerge> parts = new ArrayList<>();
        List<SchemaRegistryRecord> part = new ArrayList<>();
        long bytes = 0;
        for (SchemaLogEntry entry : SchemaLogSnapshot.parseFrom(snapshot).getEntriesList()) {
            if (bytes >= SchemaLogLeaderServiceApi.PAGE_BYTES) {
                parts.add(new SchemaRegistryMerge(part));
                part = new ArrayList<>();
                bytes = 0;
            }
            part.add(decode(entry));
            bytes += entry.getSerializedSize();
        }
        parts.add(new SchemaRegistryMerge(part));
        return parts;
    }
}
