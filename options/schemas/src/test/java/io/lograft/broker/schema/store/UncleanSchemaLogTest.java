package io.lograft.broker.schema.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.schema.registry.CachingSchemaParser;
import io.lograft.broker.schema.registry.SchemaDeletionRequest;
import io.lograft.broker.schema.registry.SchemaRegistrationRequest;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import io.lograft.model.SchemaVersion;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An unclean election takes away records of the registry that a broker has read. */
class UncleanSchemaLogTest {
    private static final String MONEY = "{\"type\":\"fixed\",\"name\":\"Money\",\"size\":8}";

    private final ModelSchemaLog log = new ModelSchemaLog();
    private final SchemaRegistryStore witness = new SchemaRegistryStore(log, log, log.unserved);

    @Test
    void aBrokerPutsBackTheSchemasThatItHasReadWithWhatTheyReferTo() {
        register(witness, "first", MONEY);
        long keptOffset = log.endOffset();
        register(witness, "money", MONEY);
        register(witness, "prices", "[\"null\",\"Money\"]", new SchemaReference("Money", "money", 1));
        for (int i = 0; i < 3; i++) {
            register(witness, ":.eu:large-" + i, "{\"type\":\"int\",\"doc\":\"" + "x".repeat(600_000 + i) + "\"}");
        }
        SchemaRegistryImage before = witness.image();

        log.electUncleanly(keptOffset);
        witness.follow();

        SchemaRegistryImage after = new SchemaRegistryStore(log, log, log.unserved).current();
        assertThat(after.versionCount()).isEqualTo(6);
        assertThat(before.toRecords()).allMatch(after::has);
    }

    @Test
    void aLostIdIsNotGivenAgainEvenIfItsSchemaWasDeleted() {
        register(witness, "kept", "\"int\"");
        long keptOffset = log.endOffset();
        register(witness, "lost", "\"long\"");
        register(witness, "deleted", "\"float\"");
        delete(witness, "deleted");

        log.electUncleanly(keptOffset);

        assertThat(register(witness, "new", "\"string\"").id()).isEqualTo(4);
        assertThat(witness.image().schemaCount()).isEqualTo(3);
    }

    @Test
    void aSchemaThatAnotherBrokerRegisteredSinceTheElectionIsKept() {
        register(witness, "lost", "\"int\"");
        register(witness, "taken", "\"long\"");

        log.electUncleanly(0);
        SchemaRegistryStore restarted = new SchemaRegistryStore(log, log, log.unserved);
        SchemaVersion quick = register(restarted, "taken", "\"string\"");
        witness.follow();

        SchemaRegistryImage after = restarted.current();
        assertThat(after.allVersions().map(after::describe)).containsExactly(quick);
        assertThat(after.schemaCount()).as("the id 2 can be read again").isEqualTo(2);
    }

    @Test
    void aSchemaThatWasPutBackCanBeDeleted() {
        register(witness, "lost", "\"int\"");
        log.electUncleanly(0);
        witness.follow();

        delete(new SchemaRegistryStore(log, log, log.unserved), "lost");
        witness.follow();

        assertThat(witness.current().schemaCount()).isZero();
    }

    @Test
    void aVersionWhoseSchemaWasGivenUpIsDropped() {
        register(witness, "lost", "\"int\"");
        long endOffset = log.endOffset();
        register(witness, "same", "\"int\"");
        SchemaVersion kept = register(witness, "kept", "\"long\"");
        log.giveUp(0, endOffset);

        SchemaRegistryImage after = new SchemaRegistryStore(log, log, log.unserved).current();

        assertThat(after.allVersions().map(after::describe)).containsExactly(kept);
    }

    private static SchemaVersion register(
            SchemaRegistryStore store, String subject, String text, SchemaReference... references) {
        SchemaRegistrationRequest registration = new SchemaRegistrationRequest(
                SubjectName.parse(subject),
                SchemaDefinition.of("AVRO", text).withReferences(List.of(references)),
                0,
                0);
        return store.change(image -> registration.decide(image, new CachingSchemaParser()));
    }

    private static void delete(SchemaRegistryStore store, String subject) {
        store.change(new SchemaDeletionRequest(
                SubjectName.parse(subject), SchemaDeletionRequest.WHOLE_SUBJECT, false, false)::decide);
        store.change(new SchemaDeletionRequest(
                SubjectName.parse(subject), SchemaDeletionRequest.WHOLE_SUBJECT, true, false)::decide);
    }
}
