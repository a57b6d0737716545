package io.lograft.broker.schema.format.avro;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.SchemaDraws;
import io.lograft.broker.schema.format.SchemaProperties;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.RandomData;
import org.junit.jupiter.api.Tag;

@Tag("seeded")
final class AvroPropertiesTest extends SchemaProperties<Schema> {
    @Override
    protected SchemaFormat format() {
        return SchemaFormat.AVRO;
    }

    @Override
    protected String schema(SchemaDraws draws) {
        return record(draws, "R");
    }

    private static String record(SchemaDraws draws, String name) {
        return Stream.of("a", "b", "c")
                .map(field -> switch (draws.at(field).below(6)) {
                    case 0 -> "";
                    case 1, 2 ->
                        "{'name':'%s','default':null,'type':['null',%s]}"
                                .formatted(field, type(draws.at(field), name + field));
                    default -> "{'name':'%s','type':%s}".formatted(field, type(draws.at(field), name + field));
                })
                .filter(field -> !field.isEmpty())
                .collect(Collectors.joining(
                        ",", "{'type':'record','name':'shop." + name + "','doc':'http://a/*b*/\\\\','fields':[", "]}"));
    }

    private static String type(SchemaDraws draws, String name) {
        return switch (draws.at("kind").below(name.length() > 2 ? 5 : 8)) {
            case 0, 1 -> draws.oneOf("'int'", "'long'", "'float'", "{'type':'double'}");
            case 2 -> draws.oneOf("'string'", "'bytes'", "'boolean'");
            case 3 -> "{'type':'fixed','name':'" + name + "','size':" + draws.oneOf("1", "2") + "}";
            case 4 ->
                "{'type':'enum','name':'" + name + "','symbols':"
                        + draws.oneOf("['A']", "['B','A']", "['C'],'default':'C'") + "}";
            case 5 ->
                "{'type':'array','items':[" + record(draws.at(1), name + "x") + "," + type(draws.at(2), name + "y")
                        + "]}";
            case 6 -> "{'type':'map','values':" + type(draws.at(1), name + "m") + "}";
            default -> record(draws.at(1), name);
        };
    }

    @Override
    protected List<Schema> referenceParse(List<String> texts) throws IOException {
        ObjectMapper plainJson = new ObjectMapper();
        List<Schema> schemas = new ArrayList<>();
        for (String text : texts) {
            schemas.add(new Schema.Parser().parse(plainJson.readTree(text).toString()));
        }
        return schemas;
    }

    @Override
    protected Object meaning(Schema schema) {
        return schema.toString();
    }

    @Override
    protected List<String> spellings(String text, Schema schema) {
        return List.of(text, "// \"A comment\n" + text.replace(",", ", /* more */") + " // end");
    }

    @Override
    protected List<byte[]> payloads(Schema schema, Random random) throws IOException {
        List<byte[]> payloads = new ArrayList<>();
        for (Object value : new RandomData(schema, 10, random.nextLong())) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            new GenericDatumWriter<>(schema).write(value, EncoderFactory.get().directBinaryEncoder(bytes, null));
            payloads.add(bytes.toByteArray());
        }
        return payloads;
    }

    @Override
    protected boolean reads(Schema reader, Schema writer, byte[] payload) {
        try {
            // Skipping allocates nothing for the counts that a damaged payload claims.
            GenericDatumReader.skip(writer, DecoderFactory.get().binaryDecoder(payload, null));
            BinaryDecoder in = DecoderFactory.get().binaryDecoder(payload, null);
            new GenericDatumReader<>(writer, reader, new GenericData().setFastReaderEnabled(false)).read(null, in);
            return in.isEnd();
        } catch (IOException | RuntimeException unreadable) {
            return false;
        }
    }

    @Override
    protected boolean isKnowinglyStricter(String refusal) {
        return Stream.of("not UTF-8", "for an int", "for a boolean").anyMatch(refusal::contains);
    }
}
