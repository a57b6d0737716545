package io.lograft.broker.schema.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.lograft.broker.schema.registry.SchemaId;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryMerge;
import io.lograft.broker.schema.registry.SchemaRegistryRecord;
import io.lograft.broker.schema.registry.SubjectAndVersion;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import io.lograft.proto.v1.SchemaLogEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SchemaRegistryRecordCodecTest {
    private static final SchemaId ID = new SchemaId(".eu", 7);
    private static final SubjectAndVersion NAME = new SubjectAndVersion(SubjectName.parse(":.eu:größe a/b"), 3);
    private static final List<SchemaRegistryRecord> RECORDS = List.of(
            new SchemaRegistryRecord.HighestId(ID),
            new SchemaRegistryRecord.Schema(
                    ID,
                    "g",
                    new SchemaDefinition("JSON", "t", List.of(new SchemaReference("n", "s", 1)), "{}", "{}"),
                    "f"),
            new SchemaRegistryRecord.Version(NAME, 7, true),
            new SchemaRegistryRecord.Config(SubjectName.parse(""), Map.of("mode", "IMPORT")),
            new SchemaRegistryRecord.NoVersion(NAME),
            new SchemaRegistryRecord.NoSchema(ID));

    /** If a key changed, compaction would keep a schema beside the record that removes it. Never edit these. */
    @Test
    void theBytesOfKeysAndValuesAreFrozen() {
        assertThat(RECORDS.stream()
                        .map(SchemaRegistryRecordCodec::encode)
                        .map(entry -> entry.getKey() + "="
                                + java.util.HexFormat.of()
                                        .formatHex(entry.getValue().toByteArray())))
                .containsExactly(
                        "highest .eu 0 =2007",
                        "schema .eu 7 =0a230a1b0a044a534f4e1201741a080a016e120173180122027b7d2a027b7d1201671a0166",
                        "version .eu 3 größe a/b=120408071001",
                        "config . 0 =1a10120e0a046d6f64651206494d504f5254",
                        "version .eu 3 größe a/b=",
                        "schema .eu 7 =");
    }

    @Test
    void eachRecordIsReadAsItWasWritten() {
        assertThat(RECORDS.stream().map(SchemaRegistryRecordCodec::encode).map(SchemaRegistryRecordCodec::decode))
                .containsExactlyElementsOf(RECORDS);
    }

    @Test
    void aKeyOfALaterReleaseIsNotPassedOver() {
        assertThatThrownBy(() -> SchemaRegistryRecordCodec.decode(
                        SchemaLogEntry.newBuilder().setKey("tag . 1 x").build()))
                .hasMessageContaining("only a newer Lograft reads");
    }

    @Test
    void aLargeSnapshotComesBackInParts() throws InvalidProtocolBufferException {
        List<SchemaRegistryRecord> records =
                new ArrayList<>(List.of(new SchemaRegistryRecord.HighestId(new SchemaId(".", 99))));
        for (int id = 1; id <= 5; id++) {
            records.add(new SchemaRegistryRecord.Schema(
                    new SchemaId(".", id), "g" + id, SchemaDefinition.of("", "x".repeat(600_000) + id), ""));
            records.add(
                    new SchemaRegistryRecord.Version(new SubjectAndVersion(SubjectName.parse("s"), id), id, id == 2));
        }
        SchemaRegistryImage saved = SchemaRegistryImage.EMPTY.apply(records);

        List<SchemaRegistryMerge> parts =
                SchemaRegistryRecordCodec.partsOf(ByteBuffer.wrap(SchemaRegistryRecordCodec.snapshotOf(saved)));

        SchemaRegistryImage restored = SchemaRegistryImage.EMPTY;
        for (SchemaRegistryMerge part : parts) {
            restored = restored.apply(part.decide(restored).records());
        }
        assertThat(parts).hasSize(3);
        assertThat(restored.toRecords()).isEqualTo(saved.toRecords());
    }
}
