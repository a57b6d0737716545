package io.lograft.broker.schema.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.testing.Growth;
import io.lograft.testing.ReachableObjects;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a broker keeps and reads of a registry whose subjects come and go. */
final class SchemaRegistryGrowthTest {
    private final RestRig rig = new RestRig();

    private void age(int step) {
        String subject = "guest-" + step;
        assertThat(rig.register(subject, RestRig.recordWith("field" + step)).status())
                .isEqualTo(200);
        for (String request : List.of("", "?permanent=true")) {
            assertThat(rig.ask("DELETE /subjects/" + subject + request).status())
                    .isEqualTo(200);
        }
    }

    @Test
    void deletedSubjectsLeaveNothingInMemoryOrInABackup() {
        rig.register("orders", RestRig.recordWith("id"));

        Growth.assertNone(
                5,
                this::age,
                () -> Map.of(
                        "objects", ReachableObjects.count(rig.store, rig.log),
                        "estimated bytes", rig.store.image().sizeBytes()));
    }

    /** This is the one cost of the registry that follows its history. */
    @ParameterizedTest
    @ValueSource(ints = {5, 50})
    void aStartReadsTwoSmallRecordsForEachDeletedSchema(int deletedCount) {
        IntStream.range(0, deletedCount).forEach(this::age);
        rig.log.compact();

        assertThat(rig.log.batches())
                .hasSizeLessThanOrEqualTo(2 * deletedCount + 1)
                .allMatch(batch -> batch.sizeBytes() < 200);
    }
}
