package io.lograft.broker.schema.format.json;

import static io.lograft.broker.schema.format.Schemas.assertVerdict;
import static io.lograft.broker.schema.format.Schemas.backward;
import static io.lograft.broker.schema.format.Schemas.envelope;
import static io.lograft.broker.schema.format.Schemas.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.CompatibilityPolicy;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.NamedSchemaText;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.SchemaCompatibilityResult;
import io.lograft.broker.schema.format.Schemas;
import io.lograft.broker.schema.format.parser.SchemaParser;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonSchemaTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'type':'integer'} | {'type':'number'} |
            {'allOf':[{'required':['a']},{'required':['b']}]} | {'anyOf':[{'required':['a','b']},{'type':'null'}]} |
            {'exclusiveMinimum':1} | {'minimum':1} |
            {'type':'string'} | {'type':['null','string']} |
            {'type':'string','maxLength':3} | {'oneOf':[{'type':'null'},{'type':'string','maxLength':4}]} |
            {'type':'number','multipleOf':0.5} | {'type':'number','multipleOf':0.25} |
            {'enum':['a']} | {'type':'string','enum':['a','b']} |
            {'allOf':[{'minLength':1},{'maxLength':3}]} | {'allOf':[{'maxLength':3}]} |
            {'not':{'type':'number'}} | {'not':{'type':'integer'}} |
            {'properties':{'a':{'type':'string'}}} | {'properties':{}} |
            {'additionalProperties':false} | {'additionalProperties':false,'properties':{'a':{'type':'string'}}} |
            {'properties':{'a':{}}} | {'properties':{'a':{'default':1}},'required':['a']} |
            {'patternProperties':{'^s_':{'type':'string'}}} | {'properties':{'s_a':{'type':'string'}}} |
            {'type':'number'} | {'type':'integer'} | is integer in the new schema, but number in version 3
            {'type':['null','string']} | {'type':'string'} | is string in the new schema, but null in version 3
            {'type':'string'} | {'type':'string','maxLength':3} | has maxLength 3 in the new schema, but none
            {'minimum':1} | {'minimum':2} | has minimum 2
            {'multipleOf':2} | {'multipleOf':4} | has multipleOf 4
            {'pattern':'a'} | {'pattern':'b'} | has pattern "b"
            {'type':'array'} | {'type':'array','uniqueItems':true} | has uniqueItems
            {'items':{'type':'number'}} | {'items':{'type':'string'}} | '[]' is string
            {'items':[{}]} | {'items':[{},{'type':'string'}]} | '[1]' is string
            {'enum':['a','b']} | {'enum':['a']} | has the values ["b"] in version 3
            {'allOf':[{'minLength':1}]} | {'allOf':[{'minLength':1},{'maxLength':3}]} | has maxLength 3
            {'not':{'type':'integer'}} | {'not':{'type':'number'}} | has not
            {'type':'object'} | {'type':'object','dependencies':{'a':['b']}} | 'a' has dependencies
            {'properties':{'a':{}}} | {'properties':{'a':{}},'required':['a']} | 'a' is required in the new schema
            {'additionalProperties':{'type':'number'}} | {'properties':{'a':{'type':'string'}}} | 'a' is string
            """)
    void comparesKeywords(String earlier, String candidate, String refusal) throws Exception {
        assertVerdict(backward(parsed(candidate), parsed(earlier)), refusal);
        assertVerdict(backward(parsed(candidate), parsed(candidate)), null);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'type':'object'} | {'type':'object','properties':{'a':{'type':'string'}}} | the object is open in version 3
            {'type':'object'} | {'type':'object','additionalProperties':false} | limits additionalProperties
            {'properties':{'a':{}},'additionalProperties':false} | {'additionalProperties':false} | the object is closed
            """)
    void theLenientPolicyPassesThreeChanges(String earlier, String candidate, String refusal) throws Exception {
        SchemaCompatibilityResult strict = backward(parsed(candidate), parsed(earlier));

        assertVerdict(strict, refusal);
        assertVerdict(strict, "compatibilityPolicy to LENIENT");
        assertVerdict(
                SchemaCompatibilityResult.backward(
                        parsed(candidate), parsed(earlier), "version 3", CompatibilityPolicy.LENIENT),
                null);
    }

    @Test
    void followsReferencesThatAreRecursive() throws Exception {
        String tree = "{'properties':{'next':{'$ref':'#'},'price':{'$ref':'money.json#/$defs/cents'}}}";
        String money = json("{'$id':'money.json','$defs':{'cents':{'type':'%s'}}}");
        ParsedSchema whole = parsed(tree, new NamedSchemaText("money.json", money.formatted("integer")));
        ParsedSchema real = parsed(tree, new NamedSchemaText("money.json", money.formatted("number")));

        assertVerdict(backward(real, whole), null);
        assertVerdict(backward(whole, real), "'price' is integer");
        check(real, "{'next':{'price':1.5}}");
        assertThatThrownBy(() -> check(whole, "{'next':{'price':1.5}}"))
                .hasMessageContaining("integer expected, in field 'next.price'");
    }

    @Test
    void meaningIgnoresTheOrderOfKeys() throws Exception {
        assertThat(parsed("{'type':'string', 'title':'A'}").fingerprint())
                .isEqualTo(parsed("{'title':'A','type':'string'}").fingerprint())
                .isNotEqualTo(parsed("{'title':'B','type':'string'}").fingerprint());
    }

    @Test
    void fetchesNoUrl() throws Exception {
        try (ServerSocketChannel server =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            server.configureBlocking(false);
            String url = "http://127.0.0.1:" + server.socket().getLocalPort() + "/a.json";
            String text = json("{'$schema':'%1$s','$id':'%1$s/own','properties':{'a':{'$ref':'%1$s'}}}".formatted(url));

            assertThatThrownBy(() -> parsed(text)).hasMessageContaining(url + "' leads nowhere; no URL is fetched");
            check(SchemaParser.ofStored(SchemaFormat.JSON, text, List.of()), "{'a':1}");
            assertThat(server.accept()).isNull();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'type':'text'}                      | in field 'type'
            {'properties':{'a':{'minimum':'1'}}} | in field 'properties.a.minimum'
            {'pattern':'('}                      | its pattern '(' is invalid
            {'$ref':'#/definitions/a'}           | leads nowhere
            {'type':'record'}                    | give --type avro
            {'a':1,}                             | not valid JSON at line 1
            []                                   | no JSON object
            """)
    void saysWhyANewSchemaIsInvalid(String text, String reason) {
        assertThatThrownBy(() -> parsed(text))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'required':['a'],'connect.index':1} | {'a':1} | {} | required property 'a' not found
            {'format':'date-time','type':'string'} | 'x' | 'x' 'y' | not valid JSON
            {'const':{'a':[0.5,1]}} | {'a':[0.50,1.0]} | {'a':[0.6,1]} | constant
            {'uniqueItems':true} | [1,1e999999999] | [1,1.0] | unique
            {} | 1 | \uFEFF1 | byte order mark
            {'$ref':'https://json-schema.org/draft/2020-12/schema'} | {'not':{}} | {'not':{'minLength':-1}} | 'not.minLength'
            {'pattern':'^(?!x)'} | 'y' | 'x' | does not match
            {'pattern':'^(?!x)(.*a){12}\\\\1b'} | 1 | 'aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa' | takes too long
            {'properties':{'a':{'$ref':'#/properties/a'}}} | {} | {'a':1} | without end
            {'$schema':'http://json-schema.org/draft-04/schema#','minimum':1,'exclusiveMinimum':true} | 2 | 1 | minimum
            {'$schema':'http://json-schema.org/draft-06/schema#','const':1} | 1 | 2 | constant
            {'$schema':'https://json-schema.org/draft/2019-09/schema','dependentRequired':{'a':['b']}} | {} | {'a':1} | 'b'
            {'$schema':'https://json-schema.org/draft/2020-12/schema','prefixItems':[{'type':'null'}]} | [null] | [1] | in field '[0]'
            """)
    void checksDocuments(String schema, String fitting, String other, String reason) throws Exception {
        check(parsed(schema), fitting);
        assertThatThrownBy(() -> check(parsed(schema), other))
                .isInstanceOf(PayloadDecodeException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void endsAValidationThatDoublesAtEachLevel() throws Exception {
        String levels = IntStream.range(0, 60)
                .mapToObj(level -> "'d%d':{'allOf':[{'$ref':'#/$defs/d%2$d'},{'$ref':'#/$defs/d%2$d'}]},"
                        .formatted(level, level + 1))
                .collect(Collectors.joining());
        ParsedSchema schema = parsed("{'$ref':'#/$defs/d0','$defs':{" + levels + "'d60':{'type':'number'}}}");

        assertThatThrownBy(() -> check(schema, "1")).hasMessageContaining("takes too long");
        assertVerdict(backward(schema, schema), null);
    }

    private static void check(ParsedSchema schema, String document) throws IOException {
        schema.check(envelope(json(document).getBytes(StandardCharsets.UTF_8)));
    }

    private static ParsedSchema parsed(String text, NamedSchemaText... references) throws InvalidSchemaException {
        return Schemas.parsed(SchemaFormat.JSON, text, references);
    }

    @Test
    void anotherPartOrBranchIsNoProofUnderTheLenientPolicy() throws Exception {
        for (String keyword : List.of("allOf", "oneOf")) {
            String text =
                    "{'" + keyword + "':[{'properties':{'id':{'type':'string'}}},{'properties':{'n':{'type':'%s'}}}]}";
            assertVerdict(
                    SchemaCompatibilityResult.backward(
                            parsed(text.formatted("string")),
                            parsed(text.formatted("integer")),
                            "version 3",
                            CompatibilityPolicy.LENIENT),
                    "'n' is string");
        }
    }

    @Test
    void unevaluatedPropertiesCloseAnObject() throws Exception {
        String text = "{'$schema':'2020-12','unevaluatedProperties':false,'allOf':[{'properties':{%s}}]}";
        ParsedSchema with = parsed(text.formatted("'n':{'type':'integer'}"));
        assertVerdict(backward(with, parsed(text.formatted(""))), null);
        assertVerdict(backward(parsed(text.formatted("")), with), "the object is closed");
    }

    @Test
    void aReferenceIsReadInItsOwnDraft() throws Exception {
        ParsedSchema schema = parsed(
                "{'$ref':'p'}",
                new NamedSchemaText("p", json("{'$schema':'draft-04','minimum':0,'exclusiveMinimum':true}")));
        check(schema, "5");
        assertThatThrownBy(() -> check(schema, "0")).hasMessageContaining("minimum");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "2020-12 | '$dynamicAnchor':'n' | '$dynamicRef':'#n'",
                "2019-09 | '$recursiveAnchor':true | '$recursiveRef':'#'"
            })
    void aDynamicReferenceMeansTheOutermostAnchor(String draft, String anchor, String ref) throws Exception {
        ParsedSchema schema = parsed(
                "{'$schema':'%s',%s,'$ref':'tree','maxItems':1}".formatted(draft, anchor),
                new NamedSchemaText("tree", json("{%s,'items':{%s}}".formatted(anchor, ref))));
        check(schema, "[[1]]");
        assertThatThrownBy(() -> check(schema, "[[1,2]]")).hasMessageContaining("at most 1");
    }

    @Test
    @Tag("slow")
    void aUnionOfThousandsGainsABranchWhileAllOthersChange() throws Exception {
        String event = "{'properties':{'kind':{'const':%d},'n':{'type':'integer'}}}";
        String all = IntStream.range(0, 2_000).mapToObj(event::formatted).collect(Collectors.joining(","));
        assertVerdict(
                backward(
                        parsed("{'oneOf':[{'type':'null'}," + all.replace("integer", "number") + "]}"),
                        parsed("{'oneOf':[" + all + "]}")),
                null);
    }
}
