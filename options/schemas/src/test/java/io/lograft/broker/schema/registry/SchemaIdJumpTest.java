package io.lograft.broker.schema.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.SchemaDefinition;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SchemaIdJumpTest {
    private final SchemaRegistryImage copy =
            SchemaRegistryImage.EMPTY.apply(List.of(new SchemaRegistryRecord.HighestId(new SchemaId(".", 100_007))));
    private final SchemaIdJump jump = SchemaIdJump.after(copy, 1, 0);
    private final SchemaRegistryImage restored = copy.apply(jump.decide(copy).records());

    private static int nextId(SchemaRegistryImage image, String subject) {
        SchemaDefinition definition = new SchemaDefinition("AVRO", "\"long\"", List.of(), "", "");
        return new SchemaRegistrationRequest(SubjectName.parse(subject), definition, 0, 0)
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
        assertThat(SchemaIdJump.after(copy, 2, 0).floor()).isEqualTo(140_000);
        assertThat(SchemaIdJump.after(restored, 1, 0).floor()).isEqualTo(140_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 100_007, 900_000_000})
    void twoJumpsThatKnowNothingOfEachOtherLeaveAnIdForEachSecondBetweenThem(int highest) {
        SchemaRegistryImage shared = SchemaRegistryImage.EMPTY.apply(
                List.of(new SchemaRegistryRecord.HighestId(new SchemaId(".", highest))));
        long firstMs = Instant.parse("2027-01-10T12:00:00Z").toEpochMilli();

        int first = SchemaIdJump.after(shared, 1, firstMs).floor();
        int second = SchemaIdJump.after(shared, 1, firstMs + 600_000).floor();

        assertThat(first).isGreaterThanOrEqualTo(highest + 10_000);
        assertThat(Math.abs(second - first)).isGreaterThanOrEqualTo(600);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 900_000_000})
    void onlyTheCountPassesASourceThatHasJumpedTwiceInARow(int highest) {
        SchemaRegistryImage shared = SchemaRegistryImage.EMPTY.apply(
                List.of(new SchemaRegistryRecord.HighestId(new SchemaId(".", highest))));
        long nowMs = Instant.parse("2027-01-10T12:00:00Z").toEpochMilli();
        SchemaRegistryImage source =
                shared.apply(SchemaIdJump.after(shared, 1, nowMs).decide(shared).records());
        int ofSource = SchemaIdJump.after(source, 1, nowMs).floor();

        assertThat(SchemaIdJump.after(shared, 1, nowMs + 600_000).floor()).isLessThan(ofSource);
        assertThat(SchemaIdJump.after(shared, 3, nowMs + 600_000).floor()).isGreaterThan(ofSource + 10_000);
    }

    @Test
    void aClockThatIsFarAheadLeavesIds() {
        assertThat(SchemaIdJump.after(copy, 1, Long.MAX_VALUE).floor()).isLessThan(Integer.MAX_VALUE / 2);
    }

    @Test
    void itOutlivesAnUncleanElection() {
        SchemaRegistryImage mended = copy.apply(new LostSchemaRecovery(restored).nextBatch(copy));

        assertThat(nextId(mended, "orders-value")).isEqualTo(120_001);
    }
}
