package io.lograft.cli.kafka;

import io.lograft.model.SettingsText;
import java.util.List;

/**
 * Does the I/O that is needed to translate the command line of a Kafka tool into Lograft's commands. It lists topics
 * and groups to expand name patterns, and reads files of partitions. The rest of the translation is pure.
 */
interface KafkaToolLookups {
    /** Names of all topics there are. */
    List<String> topics(KafkaToolCommandLine line);

    /** Names of all groups there are. */
    List<String> groups(KafkaToolCommandLine line);

    /** The text of a file. */
    String readVerbatim(String file);

    /** Returns the text of a file without the invisible characters that editors and web pages add. */
    default String read(String file) {
        return SettingsText.withoutInvisible(readVerbatim(file));
    }
}
