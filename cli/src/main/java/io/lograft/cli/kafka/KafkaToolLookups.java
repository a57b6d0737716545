package io.lograft.cli.kafka;

import java.util.List;

/**
 * Lists topics and groups, and reads files, for the otherwise pure code that translates a Kafka tool's command line.
 * The tools accept name patterns and files of partitions.
 */
interface KafkaToolLookups {
    /** Names of all topics there are. */
    List<String> topics(KafkaToolCommandLine line);

    /** Names of all groups there are. */
    List<String> groups(KafkaToolCommandLine line);

    /** The text of a file. */
    String read(String file);
}
