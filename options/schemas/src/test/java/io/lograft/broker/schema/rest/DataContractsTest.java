package io.lograft.broker.schema.rest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
final class DataContractsTest {
    private final RestRig api = new RestRig();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            1 | ruleSet  | {'domainRules':[{'name':'a','doc':''}]} | {'domainRules':[{'name':'a','disabled':false}]}
            1 | metadata | {'properties':{'a':1},'sensitive':[]}   | {'properties':{'a':'1'}}
            1 | metadata | {'tags':{'id':['B','A']}}               | {'tags':{'id':['A','B']}}
            2 | ruleSet  | {'domainRules':[{'name':'a'},{'name':'b'}]} | {'domainRules':[{'name':'b'},{'name':'a'}]}
            2 | metadata | {'properties':{'disabled':'false'}}     | {'properties':{}}
            """)
    void contractsAreComparedByTheirMeaning(int version, String field, String first, String second) {
        api.register("s", "'int'", ",'" + field + "':" + first);
        assertThat(api.register("s", "'int'", ",'" + field + "':" + second).number("version"))
                .isEqualTo(version);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'ruleSet':{'domainRules':[{'kind':'CONDITON'}]} | ruleSet.domainRules[].kind must be one of
            'ruleSet':{'domainrules':[]}                    | ruleSet.domainrules is not supported
            'metadata':{'tags':['PII']}                     | metadata.tags must be an object
            'schemaTagsToAdd':[{}]                          | schemaTagsToAdd is not supported
            """)
    void anUnsupportedOrMalformedFieldIsRefusedByName(String field, String refusal) {
        assertThat(api.register("s", "'int'", "," + field).body()).contains("42201", refusal);
    }

    @Test
    void aVersionCanRepeatAnEarlierSchemaAndHasItsOwnNumber() {
        api.ask("PUT /config", "{'compatibility':'NONE'}");
        api.register("s", "'int'", ",'metadata':{'properties':{'confluent:version':'1'}}");
        assertThat(api.register("s", "'long'").quoted()).contains("'confluent:version':'2'");
        assertThat(api.register("s", "'int'", ",'version':-1").number("version"))
                .isEqualTo(3);
        assertThat(api.register("s", "'int'", ",'version':-1").number("version"))
                .isEqualTo(3);
        assertThat(api.ask("POST /subjects/s/versions", "{'ruleSet':{'domainRules':[{'name':'a'}]}}")
                        .quoted())
                .contains("'version':4", "int");
        assertThat(api.ask(
                                "POST /subjects/s",
                                api.ask("GET /subjects/s/versions/1").body())
                        .number("version"))
                .isOne();
    }

    @Test
    void aCheckSeesTheGroupUntilNullRemovesIt() {
        api.register("s", "'int'", ",'metadata':{'properties':{'major':'1'}}");
        String check = "POST /compatibility/subjects/s/versions/latest";
        String next = RestRig.body("'string'", ",'metadata':{'properties':{'major':'2'}}");
        api.ask("PUT /config/s", "{'compatibilityGroup':'major'}");
        assertThat(api.ask(check, next).body()).contains("true");
        api.ask("PUT /config/s", "{'compatibilityGroup':null}");
        assertThat(api.ask(check, next).body()).contains("false");
    }
}
