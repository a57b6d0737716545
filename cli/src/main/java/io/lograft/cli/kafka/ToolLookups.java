package io.lograft.cli.kafka;

import java.util.List;

/**
 * The facts that a translation may have to look up, as Kafka's tools take patterns of names and files of partitions.
 */
interface ToolLookups {
    /** Names of all topics there are. */
    List<String> topics(ToolLine line);

    /** Names of all groups there are. */
    List<String> groups(ToolLine line);

    /** The text of a file. */
    String read(String file);
}
