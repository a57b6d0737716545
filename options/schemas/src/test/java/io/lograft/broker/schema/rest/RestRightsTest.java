package io.lograft.broker.schema.rest;

import static io.lograft.broker.schema.rest.RestRig.recordWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.schema.store.ModelSchemaLog;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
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
    void aContextDoesNotPassByTheDenialOfATopic() {
        api.register(":.eu:secret-value", "'long'");
        api.access.put(
                AccessRule.allow("wide", Operation.ALL, "subject:*"),
                AccessRule.allow("wide", Operation.ALL, "topic:secret").denying());
        api.as("wide");

        assertThat(Stream.of(
                        api.ask("GET /contexts/.eu/subjects/secret-value/versions/1"),
                        api.ask("GET /schemas/ids/1?subject=:.eu:"),
                        api.register(":.new:secret-value", "'string'")))
                .allMatch(reply -> reply.status() == 403);
    }

    /** Validation takes a topic's subject from any context, and a new context has none of its levels and modes. */
    @Test
    void aTopicsRightsReadItsSubjectsInAllContextsButChangeOnlyThoseOfTheDefaultOne() {
        api.register(":.eu:orders-value", "'long'");
        api.access.put(AccessRule.allow("producer", Operation.WRITE, "topic:*"));

        assertThat(api.as("reader")
                        .ask("GET /schemas/ids/1/schema?subject=orders-value")
                        .quoted())
                .isEqualTo("'long'");
        assertThat(api.as("producer").register(":.new:orders-value", "'string'").status())
                .isEqualTo(403);
    }

    @Test
    void aStrangerGetsOnlyTheAnswerThatSerializersNeed() {
        api.as("");

        assertThat(api.ask("GET /associations/resources/-/orders").errorCode()).isEqualTo(404);
        assertThat(api.ask("GET /schemas/ids/1").errorCode()).isEqualTo(40101);
    }

    @Test
    void theReadersOfATopicReadItsReplacedVersions() {
        api.register("orders-value~replaced-4", "'long'");
        assertThat(api.as("reader").ask("GET /schemas/ids/4").status()).isEqualTo(200);
        assertThat(api.ask("GET /schemas/ids/3").body())
                .contains("for a dead letter")
                .doesNotContain("subject:*");
    }

    @Test
    void theSearchOfOtherContextsNeedsTheRightThere() {
        api.register(":.eu:other", "'long'");
        assertThat(api.as("other").ask("GET /subjects/other/versions/1").errorCode())
                .isEqualTo(40401);
        assertThat(api.ask("POST /subjects/other", RestRig.body("'long'", "")).errorCode())
                .isEqualTo(40401);
    }
}
