package io.lograft.cli.schema;

import io.lograft.broker.schema.copy.ExternalSchemaRegistryReader;
import io.lograft.broker.schema.copy.OfflineSchemaLogReader;
import io.lograft.cli.CliFailure;
import io.lograft.cli.migration.files.KafkaLogDirectory;
import io.lograft.cli.migration.files.KafkaReplicaBatchReader;
import io.lograft.cli.migration.files.KafkaReplicaFiles;
import io.lograft.model.InternalTopic;
import io.lograft.model.TopicPartition;
import io.lograft.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads the schema registry's contents directly from the files of a log directory that no broker is using. An example
 * is a directory below {@code unclaimed/}, where a broker keeps the logs that are unknown to metadata restored from a
 * backup.
 */
final class OfflineSchemaRegistryReader {
    private static final TopicPartition LOG = new TopicPartition(InternalTopic.SCHEMAS.topicName(), 0);

    private OfflineSchemaRegistryReader() {}

    /** Refuses a log that lacks its journal, unless {@code mayBeIncomplete}. */
    static ExternalSchemaRegistryReader.Snapshot read(Path path, boolean mayBeIncomplete) throws IOException {
        try (KafkaLogDirectory directory = KafkaLogDirectory.open(path)) {
            KafkaReplicaFiles copy = directory.copies().stream()
                    .filter(found -> found.partition().equals(LOG))
                    .findFirst()
                    .orElseThrow(() -> new CliFailure(
                            "UNKNOWN_TOPIC", path + " has no folder " + LOG + "; look for it on the other brokers"));
            if (copy.lacksJournal() && !mayBeIncomplete) {
                throw new CliFailure(
                        "STORAGE_ERROR",
                        copy.journalWarning() + ". Nothing was imported. --incomplete imports the rest, but the ids"
                                + " of missing schemas may then be given again");
            }
            OfflineSchemaLogReader registry = new OfflineSchemaLogReader();
            try (KafkaReplicaBatchReader batches = KafkaReplicaBatchReader.of(copy, copy.logStart())) {
                for (RecordBatch batch = batches.next(); batch != null; batch = batches.next()) {
                    registry.add(batch);
                }
            }
            return new ExternalSchemaRegistryReader.Snapshot(
                    registry.transfer(), copy.lacksJournal() ? List.of(copy.journalWarning()) : List.of());
        }
    }
}
