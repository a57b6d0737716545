package io.lograft.cli.kafka;

import java.util.List;

/**
 * Does the I/O that is needed to translate the command line of a Kafka tool into Lograft's commands. It lists topics
 * and groups to expand name patterns, and reads files of partitions. The rest of the translation is pure.
 */
public interface KafkaToolLookups {
    /** Names of all topics there are. */
    List<String> topics(KafkaToolCommandLine line);

    /** Names of all groups there are. */
    List<String> groups(KafkaToolCommandLine line);

    /** The text of a file. */
    String read(String file);
}
