package io.lograft.broker.schema.records;

import static io.lograft.broker.schema.rest.RestRig.recordWith;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.schema.format.SchemaCompatibilityResult;
import io.lograft.broker.schema.registry.SchemaDeletionRequest;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.rest.RestRig;
import io.lograft.broker.schema.service.SchemaRegistryWriteService;
import io.lograft.broker.schema.store.ModelSchemaLog;
import io.lograft.model.SchemaDefinition;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class SchemaUsageFinderTest {
    private static final String DELETE = "DELETE /subjects/orders-value/versions/1?permanent=true";

    private final RestRig api = new RestRig(new ModelSchemaLog(), SecurityMode.REQUIRED);
    private final ModelRecords records = api.records;

    @BeforeEach
    void registerTwoVersions() {
        api.register("orders-value", recordWith("a"));
        api.register("orders-value", recordWith("a", "b?"));
        api.ask("DELETE /subjects/orders-value/versions/1");
    }

    private String refusal() {
        RestRig.Reply reply = api.ask(DELETE);
        assertThat(reply.number("error_code")).isEqualTo(42206);
        return reply.body();
    }

    private void assertDeleted(String request) {
        assertThat(api.ask(request).body()).isEqualTo("1");
        assertThat(api.ask("GET /schemas/ids/1").status()).isEqualTo(404);
    }

    @Test
    void aSchemaStaysUntilRetentionHasRemovedItsRecordsFromEveryTopic() {
        records.ids.putAll(Map.of("orders", List.of(1, 2), "copy", List.of(1), "other", List.of(2)));
        assertThat(refusal()).contains("records of topic orders use the schema", "force");
        assertThat(records.readCount)
                .as("a find in the subject's own topic ends the search")
                .isEqualTo(2);
        records.starts.put("orders", 1);
        assertThat(refusal()).contains("records of topic copy use");
        records.starts.put("copy", 1);
        assertDeleted(DELETE);
        assertThat(records.readCount).isEqualTo(4);
    }

    @Test
    void forceReadsNothing() {
        records.ids.put("orders", List.of(1));

        assertDeleted(DELETE + "&force=true");
        assertThat(records.readCount).isZero();
    }

    @Test
    void aSchemaThatAnotherSubjectKeepsNeedsNoSearch() {
        api.register("copy-value", recordWith("a"));
        records.ids.put("orders", List.of(1));

        assertThat(api.ask(DELETE).status()).isEqualTo(200);
    }

    @Test
    void aSearchThatRunsOutOfTimeKeepsTheSchemaAndContinues() {
        records.ids.put("big", List.of(2, 2, 2));
        records.recordsPerRead = 2;

        assertThat(refusal()).contains("has not reached the end of topic big");
        assertDeleted(DELETE);
    }

    @Test
    void onlyASearchThatMayStillSucceedCountsItsUnreadRecords() {
        records.ids.put("big", List.of(2, 1, 2));
        records.recordsPerRead = 1;
        SchemaRegistryWriteService changes = api.changes;
        SchemaDeletionRequest deletion = new SchemaDeletionRequest(SubjectName.parse("orders-value"), 1, true, false);
        for (long unread : List.of(2L, 0L)) {
            assertThatThrownBy(() -> changes.delete(api.access.caller("admin", ""), deletion))
                    .isInstanceOfSatisfying(
                            SchemaRegistryException.class,
                            refused -> assertThat(refused.unreadCount()).isEqualTo(unread));
        }
    }

    @Test
    void anUnreadableOrRestorableTopicPreventsDeletingTheSchema() {
        records.ids.put("dark", List.of());
        records.leaderless.add("dark");
        records.restorable.addAll(List.of("orders", "unrelated"));

        assertThat(refusal()).contains("the end of topic dark", "the deleted topic orders can still be restored");
    }

    @Test
    void tooManyIdsKeepTheSchema() {
        records.ids.put(
                "noise",
                IntStream.rangeClosed(0, SchemaUsageIndex.IDS_PER_PARTITION_MAX)
                        .mapToObj(n -> n + 3)
                        .toList());

        assertThat(refusal()).contains("the end of topic noise");
    }

    @Test
    void aRecreatedTopicIsReadAgain() {
        records.ids.putAll(Map.of("copy", List.of(1), "other", List.of(2)));
        refusal();
        records.ids.putAll(Map.of("copy", List.of(2), "other", List.of(1)));
        records.history++;

        assertThat(refusal()).contains("records of topic other use");
    }

    @Test
    void compactionReleasesASchema() {
        records.isCompacted = true;
        records.ids.put("orders", List.of(1, 2));
        refusal();
        records.ids.put("orders", List.of(2, 2));

        assertDeleted(DELETE);
    }

    @Test
    void theSameNumberInAnotherContextKeepsNothing() {
        api.register(":.eu:bills-value", "'int'");
        records.ids.put("bills", List.of(1));

        assertThat(api.ask(DELETE).status()).isEqualTo(200);
    }

    @Test
    void aUserLearnsOnlyOfTheTopicsThatTheyMaySee() {
        records.ids.put("secret", List.of(1));
        api.access.put(AccessRule.allow("ann", Operation.DELETE, "subject:orders-value"));
        api.as("ann");

        assertThat(refusal()).contains("that you may not see").doesNotContain("secret");
        assertThatThrownBy(() -> check("ann", "secret")).isInstanceOf(RequestFailedException.class);
    }

    @Test
    void aCheckAgainstATopicSeesTheVersionsInItsRecords() {
        records.ids.putAll(Map.of("orders", List.of(1, 2, 77), "newer", List.of(2)));

        assertThat(check("admin", "newer")).isEqualTo(SchemaCompatibilityResult.COMPATIBLE);
        SchemaCompatibilityResult compatibility = check("admin", "orders");
        assertThat(compatibility.refusals()).singleElement().asString().contains("field 'b'", "missing from version 1");
        assertThat(compatibility.warnings()).singleElement().asString().contains("not in the registry, such as 77");
        assertThatThrownBy(() -> check("admin", "none")).hasMessageContaining("no topic has the name 'none'");
    }

    private SchemaCompatibilityResult check(String user, String topic) {
        return api.guards
                .checkAgainstTopic(
                        api.access.caller(user, ""),
                        SubjectName.parse("orders-value"),
                        SchemaDefinition.of("AVRO", recordWith("a", "b").replace('\'', '"')),
                        topic)
                .compatibility();
    }
}
