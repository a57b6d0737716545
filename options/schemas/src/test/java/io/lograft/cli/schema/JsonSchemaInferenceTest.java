package io.lograft.cli.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.text.JsonTrees;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JsonSchemaInferenceTest {
    @Test
    void theSchemaFitsAllValues() {
        assertThat(schemaOf(Stream.of(
                        "{'price':1,'at':'2026-03-01T10:00:00Z','day':'2026-03-01','tags':[],'none':null}",
                        "{'price':1.5,'at':null,'day':'today','tags':[{'id':1},{'ok':true}]}")))
                .isEqualTo("{'type':'object','properties':{'price':{'type':'number'},"
                        + "'at':{'type':['null','string'],'format':'date-time'},'day':{'type':'string'},"
                        + "'tags':{'type':'array','items':{'type':'object','properties':{'id':{'type':'integer'},"
                        + "'ok':{'type':'boolean'}}}},'none':{}}}");
    }

    @Test
    void anObjectWhoseNamesAreDataHasNoProperties() {
        assertThat(schemaOf(IntStream.range(0, 600).mapToObj(user -> "{'by':{'u" + user + "':1}}")))
                .isEqualTo("{'type':'object','properties':{'by':{'type':'object'}}}");
    }

    private static String schemaOf(Stream<String> values) {
        JsonSchemaInference inference = new JsonSchemaInference();
        values.map(value -> JsonTrees.parse(value.replace('\'', '"'))).forEach(inference::add);
        return inference.schema().toString().replace('"', '\'');
    }
}
