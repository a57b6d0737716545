package io.lograft.broker.schema.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.SchemaDefinition;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SchemaIdJumpTest {
    private final SchemaRegistryImage copy =
            SchemaRegistryImage.EMPTY.apply(List.of(new SchemaRegistryRecord.HighestId(new SchemaId(".", 100_007))));
    private final SchemaIdJump jump = SchemaIdJump.after(copy, 1);
    private final SchemaRegistryImage restored = copy.apply(jump.decide(copy).records());

    private static int nextId(SchemaRegistryImage image, String subject) {
        SchemaDefinition definition = new SchemaDefinition("AVRO", "\"long\"", List.of(), "", "");
        return new SchemaRegistrationRequest(SubjectName.parse(subject), definition)
                .decide(image, new CachingSchemaParser())
                .response()
                .id();
    }

    @Test
    void everyContextContinuesAboveTheLostIds() {
        assertThat(nextId(restored, "orders-value")).isEqualTo(120_001);
        assertThat(nextId(restored, ":.unsaved:orders-value")).isEqualTo(120_001);
        assertThat(restored.contexts()).containsExactly(".");
    }

    @Test
    void aRepeatChangesNothingButAnotherRestoreJumpsFurther() {
        assertThat(jump.decide(restored).records()).isEmpty();
        assertThat(SchemaIdJump.after(copy, 2).floor()).isEqualTo(140_000);
        assertThat(SchemaIdJump.after(restored, 1).floor()).isEqualTo(140_000);
    }

    @Test
    void itOutlivesAnUncleanElection() {
        SchemaRegistryImage mended = copy.apply(new LostSchemaRecovery(restored).nextBatch(copy));

        assertThat(nextId(mended, "orders-value")).isEqualTo(120_001);
    }
}
