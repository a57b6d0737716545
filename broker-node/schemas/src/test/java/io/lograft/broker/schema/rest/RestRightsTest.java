package io.lograft.broker.schema.rest;

import static io.lograft.broker.schema.rest.RestRig.recordWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.schema.store.ModelSchemaLog;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RestRightsTest {
    private static final String REFERS = ",'references':[{'name':'Order','subject':'shared','version':1}]";

    private final RestRig api = new RestRig(new ModelSchemaLog(), SecurityMode.REQUIRED);

    @BeforeEach
    void register() {
        api.register("shared", recordWith("a"));
        api.register("orders-value", "{'type':'array','items':'Order'}", REFERS);
        api.register("secret-value", "'int'");
        api.access.put(
                AccessRule.allow("reader", Operation.READ, "topic:orders"),
                AccessRule.allow("writer", Operation.WRITE, "topic:ord*"),
                AccessRule.allow("other", Operation.WRITE, "subject:other"));
    }

    @Test
    void aTopicsRightsCoverItsSubjectsAndWhatTheyReferTo() {
        api.as("reader");

        assertThat(api.ask("GET /subjects").quoted()).isEqualTo("['orders-value']");
        assertThat(api.ask("GET /schemas/ids/2").status()).isEqualTo(200);
        assertThat(api.ask("GET /schemas/ids/1").quoted()).startsWith("{'id':1,");
        assertThat(api.ask("GET /subjects/shared/versions/1").status()).isEqualTo(200);
        assertThat(api.ask("GET /schemas/ids/3").body()).contains("40301").doesNotContain("secret");
        assertThat(api.ask("GET /subjects/secret-value/versions/1").errorCode()).isEqualTo(40301);
        assertThat(api.ask("GET /subjects/missing/versions").errorCode()).isEqualTo(40301);
        assertThat(api.register("orders-key", "'int'").errorCode()).isEqualTo(40301);
    }

    @Test
    void aProducerRegistersButNeitherDeletesNorConfigures() {
        api.as("writer");

        assertThat(api.register("orders-key", "'long'").number("id")).isEqualTo(4);
        assertThat(Stream.of(
                        api.ask("DELETE /subjects/orders-key"),
                        api.ask("PUT /config/orders-key", "{'compatibility':'NONE'}"),
                        api.ask("PUT /mode", "{'mode':'READONLY'}"),
                        api.register("orders-key", "'int'", ",'id':2000000000")))
                .allMatch(reply -> reply.errorCode() == 40301);
        assertThat(api.access.audited)
                .anyMatch(line -> line.contains("writer") && line.contains("registered version 1 of subject"));
    }

    @Test
    void neitherAReferenceNorAnAliasOpensAnotherSubject() {
        api.ask("PUT /config/other", "{'alias':'secret-value'}");
        assertThat(api.as("other").ask("GET /subjects/other/versions/1").errorCode())
                .isEqualTo(40301);
        api.as("admin").ask("DELETE /config/other");

        assertThat(api.as("other").register("other", "['null','Order']", REFERS).errorCode())
                .isEqualTo(40301);
    }

    @Test
    void aDenialOfTheSubjectBeatsTheTopicsRight() {
        api.access.put(AccessRule.allow("writer", Operation.WRITE, "subject:*").denying());

        assertThat(api.as("writer").register("orders-key", "'long'").errorCode())
                .isEqualTo(40301);
    }

    @Test
    void aStrangerGetsOnlyTheAnswerThatSerializersNeed() {
        api.as("");

        assertThat(api.ask("GET /associations/resources/-/orders").errorCode()).isEqualTo(404);
        assertThat(api.ask("GET /schemas/ids/1").errorCode()).isEqualTo(40101);
    }
}
