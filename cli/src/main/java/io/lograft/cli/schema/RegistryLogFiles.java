package io.lograft.cli.schema;

import io.lograft.broker.schema.copy.ForeignRegistry;
import io.lograft.broker.schema.copy.StoredRegistry;
import io.lograft.cli.CliFailure;
import io.lograft.cli.migration.files.KafkaLogDirectory;
import io.lograft.cli.migration.files.LogCopy;
import io.lograft.cli.migration.files.LogCopyReader;
import io.lograft.model.InternalTopic;
import io.lograft.model.TopicPartition;
import io.lograft.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Reads the schema registry in a log directory that no broker uses, such as one below {@code unclaimed/}. */
final class RegistryLogFiles {
    private static final TopicPartition LOG = new TopicPartition(InternalTopic.SCHEMAS.topicName(), 0);

    private RegistryLogFiles() {}

    /** Refuses a log that lacks its journal, unless {@code mayBeIncomplete}. */
    static ForeignRegistry.Reading read(Path path, boolean mayBeIncomplete) throws IOException {
        try (KafkaLogDirectory directory = KafkaLogDirectory.open(path)) {
            LogCopy copy = directory.copies().stream()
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
            StoredRegistry registry = new StoredRegistry();
            try (LogCopyReader batches = LogCopyReader.of(copy, copy.logStart())) {
                for (RecordBatch batch = batches.next(); batch != null; batch = batches.next()) {
                    registry.add(batch);
                }
            }
            return new ForeignRegistry.Reading(
                    registry.transfer(), copy.lacksJournal() ? List.of(copy.journalWarning()) : List.of());
        }
    }
}
