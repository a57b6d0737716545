package io.lograft.cli.table;

import io.lograft.cli.CliSchemaRegistryLocator;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The parameters of one {@code table run}: which topics to write to Iceberg tables, where and how. The command's
 * options document each component.
 *
 * @param maintenanceInterval zero disables table maintenance
 * @param startTimeout how long to wait for the cluster at first, and then for the bucket and the catalog
 */
public record IcebergExportParameters(
        List<String> topics,
        IcebergTableDestination destination,
        Optional<Path> catalogConfig,
        Bucket bucket,
        String group,
        CliSchemaRegistryLocator registry,
        Optional<String> subject,
        IcebergDecodingParameters decoding,
        Duration commitInterval,
        Duration maintenanceInterval,
        Optional<Adoption> adoption,
        boolean acceptsGaps,
        boolean isUntilEnd,
        Duration startTimeout) {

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
