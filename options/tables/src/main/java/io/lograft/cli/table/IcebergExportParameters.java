package io.lograft.cli.table;

import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.cli.CliFailure;
import io.lograft.cli.schema.CliSchemaRegistryLocator;
import io.lograft.model.ReplacedNames;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The parameters of one {@code table run}: which topics to write to Iceberg tables, where and how. The command's
 * options document each component.
 *
 * @param partitioning empty if each table keeps its own
 * @param maintenanceInterval zero disables table maintenance
 * @param startTimeout how long to wait for the cluster at first, and then for the bucket and the catalog
 */
public record IcebergExportParameters(
        List<String> topics,
        Optional<Pattern> topicPattern,
        IcebergTableDestination destination,
        TopicNameTemplate table,
        IcebergTableKind kind,
        Optional<List<TablePartitionField>> partitioning,
        Map<String, String> tableProperties,
        Optional<Path> catalogConfig,
        Optional<String> catalogCredentials,
        StoreAccess s3,
        StoreAccess azure,
        String group,
        CliSchemaRegistryLocator registry,
        Optional<TopicNameTemplate> subject,
        IcebergDecodingParameters decoding,
        Duration commitInterval,
        Duration maintenanceInterval,
        Optional<Adoption> adoption,
        boolean acceptsGaps,
        Optional<UnconfirmedRows> unconfirmedRows,
        boolean isUntilEnd,
        Duration startTimeout) {

    /** As for a consumer, a pattern matches no internal topic. */
    public boolean matchesPattern(String topic) {
        return !topic.startsWith("__")
                && !ReplacedNames.isReplaced(topic)
                && topicPattern
                        .filter(pattern -> pattern.matcher(topic).matches())
                        .isPresent();
    }

    /** Returns the name of a topic's table, without its namespace or directory. */
    public String tableOf(String topic) {
        return table.expand(topic, topicPattern);
    }

    public Optional<String> subjectOf(String topic) {
        return subject.map(template -> template.expand(topic, topicPattern));
    }

    /** Throws unless each of these topics gets a valid table name, and one that no other of them gets. */
    public void requireOwnTables(List<String> all) {
        Map<String, String> topicsByTable = new HashMap<>();
        for (String topic : all) {
            String name = tableOf(topic);
            if (name.matches("\\.{0,2}")) {
                throw new CliFailure(CliFailure.USAGE, "--table gives topic " + topic + " the name '" + name + "'");
            }
            String other = topicsByTable.put(name, topic);
            if (other != null) {
                throw new CliFailure(
                        CliFailure.USAGE,
                        "--table gives both " + other + " and " + topic + " the table " + name
                                + ", but a table has one topic");
            }
        }
    }

    /** How the buckets of S3, or the containers of Azure, are reached. */
    public record StoreAccess(Optional<String> endpoint, Optional<String> region, String credentials) {
        /** Returns true if the catalog hands out the keys. */
        public boolean isByCatalog() {
            return credentials.equals(CloudStoreSettings.BY_CATALOG);
        }
    }

    /** What happens to the rows of a table with upserts that may differ from their source. */
    public enum UnconfirmedRows {
        KEEP,
        DELETE
    }

    /** Where a table continues in another cluster or topic than the one that it was written from. */
    public enum Adoption {
        /** At its offsets in a restored topic, and at the start of a recreated one. */
        AUTO,
        OFFSETS,
        START
    }
}
