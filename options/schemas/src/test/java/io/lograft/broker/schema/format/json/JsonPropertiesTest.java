package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.SchemaDraws;
import io.lograft.broker.schema.format.SchemaProperties;
import io.lograft.broker.schema.format.Schemas;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** The reference is networknt's validator as it comes, which gets each schema unchanged and in its own draft. */
@Tag("seeded")
final class JsonPropertiesTest extends SchemaProperties<Schema> {
    private static final ObjectMapper JSON = new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    private static final SchemaRegistry LIBRARY = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7);
    private static final List<String> SCALARS = List.of("null", "true", "0", "1", "2", "3", "1.5", "''", "'a'", "'ba'");

    @Override
    protected SchemaFormat format() {
        return SchemaFormat.JSON;
    }

    @Override
    protected String schema(SchemaDraws draws) {
        String draft = draws.oneOf(
                "http://json-schema.org/draft-04/schema#",
                "http://json-schema.org/draft-07/schema#",
                "https://json-schema.org/draft/2020-12/schema");
        return "{'$schema':'%s','definitions':{'d':%s},'allOf':[%s]}"
                .formatted(draft, object(draws.at("d"), draft, 1), type(draws.at("root"), draft, 0));
    }

    private static String type(SchemaDraws draws, String draft, int depth) {
        IntFunction<String> inner = index -> type(draws.at(index), draft, depth + 1);
        boolean isNewest = draft.contains("2020");
        return switch (depth == 0 ? 5 + draws.below(7) : draws.below(depth > 1 ? 5 : 12)) {
            case 0 ->
                "{'type':" + draws.oneOf("'integer'", "'number'", "['number','null']")
                        + draws.oneOf(
                                "",
                                ",'minimum':1",
                                ",'maximum':2",
                                ",'multipleOf':2",
                                draft.contains("04") ? ",'minimum':1,'exclusiveMinimum':true" : ",'exclusiveMinimum':1")
                        + "}";
            case 1 ->
                "{'type':" + draws.oneOf("'string'", "['string','integer']")
                        + draws.oneOf("", ",'minLength':1", ",'maxLength':1", ",'pattern':'^a'") + "}";
            case 2 -> draws.oneOf("{'enum':[1]}", "{'enum':[1,'a']}", "{'enum':[1.5,null,1]}", "{'const':1}");
            case 3 -> draws.oneOf("{}", "{'not':{'type':'number'}}", "{'not':{'type':'integer'}}", "{'minimum':2}");
            case 4 -> "{'$ref':'#/definitions/d'" + draws.oneOf("", ",'required':['a']") + "}";
            case 5 ->
                "{'type':'array','items':" + inner.apply(1) + draws.oneOf("", ",'maxItems':1", ",'uniqueItems':true")
                        + "}";
            case 6 ->
                "{'type':'array','%s':[%s],'%s':%s}"
                        .formatted(
                                isNewest ? "prefixItems" : "items",
                                inner.apply(1),
                                isNewest ? draws.oneOf("items", "unevaluatedItems") : "additionalItems",
                                inner.apply(2));
            case 7, 8 -> "{'%s':[%s,%s]}".formatted(draws.oneOf("anyOf", "allOf"), inner.apply(1), inner.apply(2));
            case 9 ->
                "{'allOf':[%s,%s]%s}"
                        .formatted(
                                object(draws.at(1), draft, 1),
                                object(draws.at(2), draft, 1),
                                isNewest ? draws.oneOf("", ",'unevaluatedProperties':false") : "");
            default -> object(draws, draft, depth);
        };
    }

    private static String object(SchemaDraws draws, String draft, int depth) {
        return Stream.of("a", "b")
                        .filter(name -> draws.at("has " + name).below(3) > 0)
                        .map(name -> "'" + name + "':" + type(draws.at(name), draft, depth + 1))
                        .collect(Collectors.joining(",", "{'type':'object','properties':{", "}"))
                + draws.oneOf("", "", ",'additionalProperties':false", ",'additionalProperties':{'type':'number'}")
                + draws.oneOf(
                        "",
                        "",
                        ",'required':['a']",
                        ",'dependencies':{'a':['b']}",
                        ",'patternProperties':{'[bc]':{'type':'string'}}")
                + "}";
    }

    @Override
    protected List<Schema> referenceParse(List<String> texts) {
        return texts.stream().map(LIBRARY::getSchema).toList();
    }

    @Override
    protected Object meaning(Schema schema) {
        return schema.getSchemaNode();
    }

    @Override
    protected List<String> spellings(String text, Schema schema) {
        return List.of(text, "\uFEFF" + schema.getSchemaNode().toPrettyString());
    }

    @Override
    protected List<byte[]> payloads(Schema schema, Random random) {
        return Stream.generate(() -> Schemas.json(document(random, 0)).getBytes(StandardCharsets.UTF_8))
                .limit(60)
                .toList();
    }

    private static String document(Random random, int depth) {
        return switch (random.nextInt(4 + 6 * depth)) {
            case 0 ->
                Stream.generate(() -> document(random, depth + 1))
                        .limit(random.nextInt(3))
                        .collect(Collectors.joining(",", "[", "]"));
            case 1, 2 ->
                Stream.of("a", "b", "c")
                        .filter(name -> random.nextInt(5) < 2)
                        .map(name -> "'" + name + "':" + document(random, depth + 1))
                        .collect(Collectors.joining(",", "{", "}"));
            default -> SCALARS.get(random.nextInt(SCALARS.size()));
        };
    }

    @Override
    protected boolean reads(Schema reader, Schema writer, byte[] payload) {
        try {
            return reader.validate(JSON.readTree(StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(payload))
                            .toString()))
                    .isEmpty();
        } catch (IOException malformed) {
            return false;
        }
    }
}
