package io.lograft.table;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.ExternalSchemaRegistry;
import io.lograft.broker.schema.ParsedSchemaFetcher;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.format.parser.SchemaParser;
import io.lograft.broker.text.JsonTrees;
import io.lograft.cli.table.IcebergDecodingParameters;
import io.lograft.cli.table.IcebergDecodingParameters.KeyFormat;
import io.lograft.cli.table.IcebergDecodingParameters.ValueFormat;
import io.lograft.table.decode.TableRecordDecoder;
import io.lograft.table.lake.IcebergTable;
import io.lograft.table.lake.IcebergTableLayout;
import io.lograft.table.lake.TestLake;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.UpdateSchema;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/** Takes values through a registry, the columns and Parquet, and shows what a reader gets. Write ' for " in all texts. */
final class TableRig {
    final TestLake lake;
    Optional<String> subject = Optional.empty();
    Optional<Integer> subjectVersion = Optional.empty();
    ValueFormat valueFormat = ValueFormat.AUTO;
    KeyFormat keyFormat = KeyFormat.AUTO;
    boolean acceptsUndecoded;
    boolean skipsInvalid;
    boolean hasKeySubject;
    boolean isRegistryDown;
    String deniedPath;
    IcebergTableLayout layout = new IcebergTableLayout(Optional.empty(), Map.of());

    private final List<ParsedSchema> schemas = new ArrayList<>();
    private IcebergCommitRecordBuffer round = new IcebergCommitRecordBuffer();
    long offset;

    TableRig() {
        this(new TestLake());
    }

    TableRig(TestLake lake) {
        this.lake = lake;
    }

    /** The following values have this schema. */
    TableRig schema(SchemaFormat format, String text) throws InvalidSchemaException {
        schemas.add(SchemaParser.ofNew(format, text.replace('\'', '"'), List.of()));
        return this;
    }

    TableRig avroFields(String fields) throws InvalidSchemaException {
        return schema(SchemaFormat.AVRO, "{'type':'record','name':'R','fields':[" + fields + "]}");
    }

    byte[] payloadOf(String json) throws IOException {
        return schemas.getLast().payloadOf(json.replace('\'', '"'), "");
    }

    TableRig value(String json) throws IOException {
        return payload(payloadOf(json));
    }

    TableRig payload(byte[] payload) {
        return raw(SchemaEnvelope.prefixed(schemas.size(), payload));
    }

    TableRig raw(byte[] value) {
        return keyed(null, value);
    }

    TableRig plain(String value) {
        return raw(value.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the JSON in the newest schema, with that schema's id. */
    byte[] encoded(String json) throws IOException {
        return SchemaEnvelope.prefixed(schemas.size(), payloadOf(json));
    }

    TableRig keyed(byte[] key, byte[] value) {
        return add(new IcebergCommitRecordBuffer.Entry(0, offset, 0, 0, key, value, List.of()));
    }

    TableRig add(IcebergCommitRecordBuffer.Entry entry) {
        round.add(entry);
        offset++;
        return this;
    }

    List<DataFile> commit() throws IOException {
        IcebergTable table = lake.load();
        layout.applyTo(table);
        IcebergRowWriter writer = new IcebergRowWriter(table, decoder(), TestLake.NOW);
        List<DataFile> files = writer.write(round, layout);
        round = new IcebergCommitRecordBuffer();
        table.append(
                TestLake.commitOf(table.position(), offset)
                        .plusErrorRows(table.position().errorRows() + writer.errorRows()),
                files,
                TestLake.NOW);
        return files;
    }

    TableRecordDecoder decoder() {
        return new TableRecordDecoder(
                ParsedSchemaFetcher.of(this::answer),
                "orders",
                subject,
                new IcebergDecodingParameters(
                        valueFormat, keyFormat, subjectVersion, acceptsUndecoded, false, skipsInvalid));
    }

    private String answer(String path) throws IOException {
        if (isRegistryDown) {
            throw new IOException("the registry is down");
        }
        if (deniedPath != null && path.startsWith(deniedPath)) {
            throw new ExternalSchemaRegistry.Denied("this user may not read " + path);
        }
        if (path.contains("-key/") && !hasKeySubject) {
            return null;
        }
        if (path.contains("/versions?")) {
            return IntStream.rangeClosed(1, schemas.size()).boxed().toList().toString();
        }
        int id = path.contains("/versions/-1")
                ? schemas.size()
                : Integer.parseInt(path.replaceAll(".*(ids|versions)/|\\?.*", ""));
        if (id < 1 || id > schemas.size()) {
            return null;
        }
        ObjectNode json = JsonTrees.newObject();
        json.put("schemaType", schemas.get(id - 1).format().name());
        json.put("schema", schemas.get(id - 1).text());
        return json.toString();
    }

    /** Commits, and returns each row without its nulls and without the columns that every row has. */
    List<String> rows() throws IOException {
        commit();
        return lake.rows().stream().map(TableRig::text).toList();
    }

    /** Changes the columns, as the table's owner does in another engine. */
    TableRig alter(UnaryOperator<UpdateSchema> change) throws IOException {
        commit();
        change.apply(lake.table().updateSchema()).commit();
        return this;
    }

    /** The columns of the values. */
    String columns() throws IOException {
        return lake.load().schema().columns().stream()
                .skip(10)
                .map(TableRig::text)
                .collect(Collectors.joining(", "));
    }

    static String text(Object value) {
        return switch (value) {
            case Record row ->
                row.struct().fields().stream()
                        .filter(field -> field.fieldId() > 13 || field.name().matches("_error|_raw"))
                        .filter(field -> !field.name().equals("_message_type"))
                        .filter(field -> row.getField(field.name()) != null)
                        .map(field -> field.name() + "=" + text(row.getField(field.name())))
                        .collect(Collectors.joining(" ", "(", ")"));
            case List<?> list -> list.stream().map(TableRig::text).toList().toString();
            case Map<?, ?> map ->
                map.entrySet().stream()
                        .map(entry -> entry.getKey() + ":" + text(entry.getValue()))
                        .collect(Collectors.joining(" ", "{", "}"));
            case ByteBuffer buffer -> {
                byte[] bytes = new byte[buffer.remaining()];
                buffer.duplicate().get(bytes);
                yield HexFormat.of().formatHex(bytes);
            }
            case Types.NestedField field -> field.name() + " " + text(field.type());
            case Type type when type.isNestedType() -> text(type.asNestedType().fields());
            case null, default -> String.valueOf(value).replace('"', '\'');
        };
    }
}
