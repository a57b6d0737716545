package io.lograft.broker.schema.rest;

import static io.lograft.broker.schema.rest.RestRig.body;
import static io.lograft.broker.schema.rest.RestRig.recordWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.Names;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.text.JsonTrees;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Confluent's API, from the request's text down to the log. */
class RestApiTest {
    private static final String REFERS = ",'references':[{'name':'Order','subject':'order','version':-1}]";
    private static final String BOX = "{'type':'record','name':'Box','fields':[{'name':'order','type':'Order'}]}";

    private final RestRig api = new RestRig();

    @Test
    void equalSchemasHaveOneIdHoweverTheyAreWritten() {
        RestRig.Reply first = api.register("a", "'string'");

        assertThat(first.quoted()).startsWith("{'subject':'a','version':1,'id':1,'guid':'");
        assertThat(api.register("a", "{'type': 'string'}").body()).isEqualTo(first.body());
        assertThat(api.register("b", "{'type':  'string'}").number("id")).isOne();
        assertThat(api.register("c", "'int'").number("id")).isEqualTo(2);
        assertThat(api.ask("GET /schemas/ids/1/versions").quoted())
                .isEqualTo("[{'subject':'a','version':1},{'subject':'b','version':1}]");
        assertThat(api.ask("GET /schemas/ids/1/subjects").quoted()).isEqualTo("['a','b']");
        assertThat(api.ask("GET /schemas/ids/1/schema?subject=c").quoted()).isEqualTo("'string'");
        String guid = JsonTrees.text(first.json().get("guid"));
        assertThat(guid.replace("-", "")).as("the MD5 of the text").isEqualTo("095d71cf12556b9d5e330ad575b3df5d");
        assertThat(api.ask("GET /schemas/guids/" + guid).body()).isEqualTo(first.body());
        assertThat(api.ask("GET /schemas/guids/" + guid + "/ids").quoted()).isEqualTo("[{'context':'.','id':1}]");
    }

    @Test
    void avroReferencesToTwoSubjectsMayShareAName() {
        String refers = ",'references':[{'name':'part','subject':'%s','version':1}]";
        api.register("order", "{'type':'record','name':'Order','fields':[]}");
        api.register("box", BOX, refers.formatted("order"));

        assertThat(api.register("both", "['Box','Order']", refers.formatted("box"))
                        .number("id"))
                .isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            GET /subjects/none/versions                   |                              | 40401
            GET /subjects/a/versions/2                    |                              | 40402
            POST /compatibility/subjects/none/versions/1  | {'schema':'\\'int\\''}       | 40402
            GET /schemas?ruleType=CEL                     |                              | 400
            GET /schemas/ids/2                            |                              | 40403
            GET /schemas/ids/99999999999                  |                              | 40403
            POST /subjects/a                              | {'schema':'\\'int\\''}       | 40403
            POST /subjects/none                           | {'schema':'\\'int\\''}       | 40401
            DELETE /subjects/a?permanent=true             |                              | 40405
            DELETE /subjects/a/versions/1?permanent=True  |                              | 40407
            GET /config/a                                 |                              | 40408
            GET /mode/a                                   |                              | 40409
            POST /subjects/a/versions                     | {'schema':'\\'int\\''}       | 40901
            POST /subjects/a/versions                     | {'schema':'{'}               | 42201
            POST /subjects/a/versions                     | {'schema':{'type':'int'}}    | 42201
            POST /subjects/b/versions                     | {'schema':'x','schemaType':'XML'} | 42201
            POST /subjects/b/versions                     | {}                           | 42201
            GET /subjects/a/versions/0                    |                              | 42202
            DELETE /subjects/a/versions/0                 |                              | 42202
            PUT /config                                   | {'compatibility':'SOME'}     | 42203
            PUT /config                                   | {'compatibility':'NONE','defaultRuleSet':{'a':1}} | 42203
            PUT /mode                                     | {'mode':'SOME'}              | 42204
            PUT /mode                                     | {'mode':'IMPORT'}            | 42205
            POST /subjects/b/versions                     | {'schema':'\\'int\\'','id':9} | 42205
            POST /subjects/a%0Ab/versions                 | {'schema':'\\'int\\''}       | 42208
            POST /subjects/a/versions                     | [                            | 400
            GET /associations/resources/-/orders          |                              | 404
            PUT /subjects                                 | {}                           | 405
            """)
    void eachRefusalHasConfluentsCode(String line, String body, int code) {
        api.register("a", "'string'");

        assertThat(api.ask(line, Objects.toString(body, "")).errorCode()).isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {"AVRO | 'int'", "JSON | {'type':'integer'}", "PROTOBUF | message A { optional int32 a = 1; }"})
    void theByteOrderMarkOfAFileIsNoPartOfItsSchema(String type, String text) {
        String more = ",'schemaType':'" + type + "'";

        assertThat(api.register("a", "\uFEFF" + text, more).number("id")).isOne();
        assertThat(api.ask("GET /schemas/ids/1/schema").quoted()).isEqualTo(text);
        assertThat(api.ask("POST /subjects/a", RestRig.body("\uFEFF" + text, more))
                        .number("id"))
                .isOne();
    }

    @Test
    void aSubjectMayHaveASlashAndAPlus() {
        api.register("google%2Ftype+x.proto", "'int'");

        assertThat(api.ask("GET /subjects").quoted()).isEqualTo("['google/type+x.proto']");
        assertThat(api.ask("GET /subjects/google%2Ftype%2Bx.proto/versions/latest?deleted=False")
                        .number("id"))
                .isOne();
    }

    @Test
    void theLevelDecidesWhichVersionsCount() {
        api.register("s", recordWith("a"));
        api.register("s", recordWith("a", "b?"));
        String check = "POST /compatibility/subjects/s/versions";

        assertThat(api.ask(check, body(recordWith("a", "b"), "")).quoted()).isEqualTo("{'is_compatible':true}");
        assertThat(api.ask(check + "/1", body(recordWith("a", "b"), "")).quoted())
                .isEqualTo("{'is_compatible':false}");
        assertThat(api.ask("PUT /config/s", "{'compatibility':'BACKWARD_TRANSITIVE','other':1}")
                        .quoted())
                .isEqualTo("{'compatibility':'BACKWARD_TRANSITIVE'}");
        assertThat(api.register("s", recordWith("a", "b")).body()).contains("40901", "version 1", "default");
        api.ask("PUT /config/s", "{'compatibility':'FORWARD'}");
        assertThat(api.register("s", recordWith("b?")).errorCode()).isEqualTo(40901);
        assertThat(api.ask("DELETE /config/s").quoted()).isEqualTo("{'compatibilityLevel':'FORWARD'}");
        assertThat(api.ask("GET /config/s?defaultToGlobal=true").quoted())
                .isEqualTo("{'compatibilityLevel':'BACKWARD'}");
        assertThat(api.ask(check + "?verbose=true", body("{", "")).quoted())
                .startsWith("{'is_compatible':false,'messages':['the schema is invalid");
        assertThat(api.ask("POST /compatibility/subjects/new/versions/latest", body("'int'", ""))
                        .quoted())
                .isEqualTo("{'is_compatible':true}");
    }

    @Test
    void aSoftlyDeletedVersionIsServedByIdAndComesBackUnderANewNumber() {
        api.register("s", "'int'");

        assertThat(api.ask("DELETE /subjects/s").body()).isEqualTo("[1]");

        assertThat(api.ask("DELETE /subjects/s").errorCode()).isEqualTo(40404);
        assertThat(api.ask("DELETE /subjects/s/versions/1").errorCode()).isEqualTo(40406);
        assertThat(api.ask("GET /subjects/s/versions").errorCode()).isEqualTo(40401);
        assertThat(api.ask("GET /subjects").body()).isEqualTo("[]");
        assertThat(api.ask("GET /subjects?deletedOnly=true").quoted()).isEqualTo("['s']");
        assertThat(api.ask("GET /schemas/ids/1").status()).isEqualTo(200);
        assertThat(api.ask("POST /subjects/s?deleted=true", body("'int'", "")).number("version"))
                .isOne();
        assertThat(api.register("s", "'string'").number("version"))
                .as("checks skip it")
                .isEqualTo(2);
        assertThat(api.ask("DELETE /subjects/s/versions/latest").body()).isEqualTo("2");
        assertThat(api.register("s", "'int'").quoted()).startsWith("{'subject':'s','version':3,'id':1,");
    }

    @Test
    void noIdIsReusedAfterDeletionCompactionAndRestart() {
        api.register("s", "'int'");
        api.ask("PUT /config/s", "{'compatibility':'NONE'}");
        RestRig away = new RestRig(api.log, SecurityMode.OPEN);
        assertThat(away.ask("GET /schemas/ids/1").status()).isEqualTo(200);

        api.ask("DELETE /subjects/s");
        api.ask("DELETE /subjects/s?permanent=true");
        api.log.compact();

        away.store.follow();
        assertThat(away.ask("GET /schemas/ids/1").errorCode()).isEqualTo(40403);
        RestRig restarted = new RestRig(api.log, SecurityMode.OPEN);
        assertThat(restarted.ask("GET /config/s").errorCode()).isEqualTo(40408);
        assertThat(restarted.register("s", "'int'").quoted()).startsWith("{'subject':'s','version':1,'id':2,");
    }

    @Test
    void aReferenceIsFixedAndProtectsItsVersion() {
        assertThat(api.register("box", BOX, REFERS).body()).contains("42201", "register that first");
        api.register("order", recordWith("a"));
        assertThat(api.register("box", BOX, REFERS).quoted()).contains("'subject':'order','version':1}]");

        assertThat(api.ask("GET /subjects/order/versions/1/referencedby").body())
                .isEqualTo("[2]");
        String resolved = api.ask("GET /schemas/ids/2/schema?format=resolved").quoted();
        assertThat(api.ask("POST /subjects/box", body(resolved, "")).number("id"))
                .isEqualTo(2);
        assertThat(api.ask("DELETE /subjects/order").errorCode()).isEqualTo(42206);
        api.ask("DELETE /subjects/box");
        assertThat(api.ask("DELETE /subjects/order").body()).isEqualTo("[1]");
        assertThat(api.ask("DELETE /subjects/order?permanent=true").errorCode()).isEqualTo(42206);
        api.ask("DELETE /subjects/box?permanent=true");
        assertThat(api.ask("DELETE /subjects/order?permanent=true").body()).isEqualTo("[1]");
    }

    @Test
    void metadataAreInheritedFoundAndCanStartANewGroup() {
        api.register("s", "'int'", ",'metadata':{'properties':{'major':'1','owner':'me'},'tags':null}");

        assertThat(api.register("s", "'long'").quoted())
                .contains("'metadata':{'properties':{'major':'1','owner':'me'}}");
        assertThat(api.register("s", "'int'").number("version")).isOne();
        assertThat(api.register("s", "'string'", ",'metadata':{'properties':{'major':'2'}}")
                        .errorCode())
                .isEqualTo(40901);
        api.ask("PUT /config/s", "{'compatibilityGroup':'major'}");
        assertThat(api.register("s", "'string'", ",'metadata':{'properties':{'major':'2'}}")
                        .number("version"))
                .isEqualTo(3);
        assertThat(api.ask("GET /subjects/s/metadata?key=major&value=1").number("version"))
                .isEqualTo(2);
    }

    @Test
    void afterAnImportWithGapsNewIdsLieAboveAll() {
        api.ask("PUT /mode", "{'mode':'IMPORT'}");
        String invalidDefault = "{'type':'record','name':'Order','fields':[{'name':'a','type':'int','default':'x'}]}";

        assertThat(api.register("s", invalidDefault, ",'id':500,'version':7").number("version"))
                .isEqualTo(7);
        assertThat(api.register("t", "'int'", ",'id':20").number("version")).isOne();
        assertThat(api.register("u", "'long'", ",'id':20").errorCode()).isEqualTo(42205);
        assertThat(api.register("u", "'long'").errorCode()).isEqualTo(42205);
        assertThat(api.ask("DELETE /mode").quoted()).isEqualTo("{'mode':'IMPORT'}");

        assertThat(api.register("s", invalidDefault).number("id")).isEqualTo(500);
        assertThat(api.register("s", recordWith("a")).quoted()).startsWith("{'subject':'s','version':8,'id':501,");
    }

    @Test
    void aReadOnlySubjectStillServesItsProducers() {
        api.register("s", "'int'");
        api.ask("PUT /mode", "{'mode':'READONLY'}");

        assertThat(api.register("s", "'int'").number("id")).isOne();
        assertThat(api.register("s", "'long'").errorCode()).isEqualTo(42205);
        assertThat(api.ask("DELETE /subjects/s").errorCode()).isEqualTo(42205);
        api.ask("PUT /mode/s", "{'mode':'readwrite'}");
        assertThat(api.register("s", "'long'").number("id")).isEqualTo(2);
    }

    @Test
    void eachContextHasItsOwnIdsAndLevel() {
        api.register("s", "'int'");
        api.ask("PUT /contexts/.eu/config", "{'compatibility':'NONE'}");

        assertThat(api.register(":.eu:t", "'string'").quoted()).startsWith("{'subject':':.eu:t','version':1,'id':1,");
        assertThat(api.ask("POST /contexts/eu/subjects/t/versions", body("'int'", ""))
                        .number("id"))
                .isEqualTo(2);
        assertThat(api.ask("GET /contexts?contextPrefix=.e").quoted()).isEqualTo("['.eu']");
        assertThat(api.ask("GET /subjects/t/versions/1").quoted()).startsWith("{'subject':':.eu:t'");
        assertThat(api.ask("POST /subjects/t", body("'int'", "")).number("version"))
                .isEqualTo(2);
        assertThat(api.ask("GET /contexts").quoted()).isEqualTo("['.','.eu']");
        assertThat(api.ask("GET /subjects").quoted()).isEqualTo("['s',':.eu:t']");
        assertThat(api.ask("GET /subjects?subjectPrefix=:.eu:").quoted()).isEqualTo("[':.eu:t']");
        assertThat(api.ask("GET /schemas/ids/1/schema").quoted()).isEqualTo("'int'");
        assertThat(api.ask("GET /schemas/ids/1/schema?subject=t").quoted()).isEqualTo("'string'");
        assertThat(api.ask("GET /config").quoted()).isEqualTo("{'compatibilityLevel':'BACKWARD'}");
        assertThat(api.ask("GET /schemas?offset=1&limit=1").quoted()).startsWith("[{'subject':':.eu:t','version':1");
    }

    @Test
    void anAliasStandsForItsSubject() {
        api.ask("PUT /config/old", "{'alias':'new'}");

        api.register("old", "'int'");

        assertThat(api.ask("GET /subjects/old/versions/1").quoted()).startsWith("{'subject':'new'");
    }

    @Test
    void withoutALeaderWhatIsKnownIsServedAndNothingIsCalledMissing() {
        api.register("s", "'int'");

        api.log.loseLeader();

        assertThat(api.ask("GET /schemas/ids/1").status()).isEqualTo(200);
        assertThat(api.log.nowMs()).as("a known id does not wait").isZero();
        assertThat(api.register("s", "'int'").number("id")).isOne();
        assertThat(api.ask("GET /subjects/s/versions/1").number("id")).isOne();
        assertThat(Stream.of(
                        api.ask("GET /schemas/ids/2"),
                        api.ask("GET /subjects/s/versions/latest"),
                        api.ask("POST /subjects/s", body("'long'", "")),
                        api.register("s", "'long'")))
                .allMatch(reply -> reply.errorCode() == 50001);
    }

    @Test
    void aSchemaPastTheLimitIsRefused() {
        assertThat(api.register("s", "{'type':'int','doc':'" + "x".repeat(1 << 20) + "'}")
                        .errorCode())
                .isEqualTo(42209);
    }

    @Test
    void anotherSitesPageCannotChangeAnOpenRegistry() {
        String line = "POST /subjects/s/versions";
        api.as(Names.ANONYMOUS);

        assertThat(api.ask(line, body("'int'", ""), Map.of("content-type", List.of("text/plain")))
                        .errorCode())
                .isEqualTo(415);
        assertThat(api.ask("DELETE /subjects/s", "", Map.of("origin", List.of("http://elsewhere.test")))
                        .errorCode())
                .isEqualTo(40301);
    }

    @Test
    void theFirstVersionOfANameCounts() {
        api.register("order", recordWith("a"));
        api.register("box", BOX, REFERS);
        api.register("order", recordWith("a", "b?"));
        int id = api.register(
                        "both", "['Box','Order']", REFERS.replace("]", ",{'name':'Box','subject':'box','version':1}]"))
                .number("id");
        assertThat(api.ask("GET /schemas/ids/" + id + "/schema?format=resolved").quoted())
                .contains("'name':'b'");
    }

    @Test
    void theGlobalContextHasTheDefaultsOfAll() {
        api.ask("PUT /mode/:.__GLOBAL:", "{'mode':'READONLY'}");
        api.ask("PUT /mode/:.eu:", "{'mode':'READWRITE'}");
        assertThat(api.register("s", "'int'").errorCode()).isEqualTo(42205);
        assertThat(api.register(":.eu:s", "'int'").number("id")).isOne();
    }
}
