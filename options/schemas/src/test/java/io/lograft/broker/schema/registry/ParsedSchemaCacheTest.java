package io.lograft.broker.schema.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.NamedSchemaText;
import io.lograft.broker.schema.format.ParsedSchema;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ParsedSchemaCacheTest {
    private static final String LARGE = "x".repeat(20_000);

    private final ParsedSchemaCache cache = new ParsedSchemaCache(60_000);

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            PROTOBUF | message C {} // %s | import "C"; message M%d { optional C c = 1; }
            AVRO     | {"type":"fixed","name":"C","size":1,"doc":"%s"} | {"type":"array","items":"C","n":%d}
            JSON     | {"type":"string","description":"%s"} | {"$ref":"C","n":%d}
            """)
    void anImportCountsOnceAndLeavesWithItsLastUser(SchemaFormat format, String imported, String own) throws Exception {
        BiFunction<Integer, Integer, ParsedSchemaCache.Input> input = (user, version) -> new ParsedSchemaCache.Input(
                format, own.formatted(user), List.of(new NamedSchemaText("C", imported.formatted(LARGE + version))));
        for (int round = 0; round < 2; round++) {
            ParsedSchema first = cache.of(input.apply(0, 0));
            for (int user = 1; user < 50; user++) {
                cache.of(input.apply(user, 0));
            }
            assertThat(cache.of(input.apply(0, 0))).isSameAs(first);
            for (int version = 1; version < 50; version++) {
                cache.of(input.apply(0, version));
            }
            assertThat(cache.of(input.apply(0, 0))).isNotSameAs(first);
        }
    }
}
