package io.lograft.cli.table;

import io.lograft.cli.RegistryChoice;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What {@code table run} was asked to do. Its options say what each component means.
 *
 * @param upkeepInterval zero for no upkeep
 */
public record TableJob(
        List<String> topics,
        TableDestination destination,
        Optional<Path> catalogConfig,
        Bucket bucket,
        String group,
        RegistryChoice registry,
        Optional<String> subject,
        Duration commitInterval,
        Duration upkeepInterval,
        Optional<Adoption> adoption,
        boolean acceptsGaps,
        boolean isUntilEnd) {

    /** How buckets are reached. */
    public record Bucket(Optional<String> endpoint, Optional<String> region, String credentials) {}

    /** Where a table continues in another cluster or topic than the one that it was written from. */
    public enum Adoption {
        /** At its offsets in a restored topic, and at the start of a recreated one. */
        AUTO,
        OFFSETS,
        START
    }
}
