package io.lograft.table;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * Turns off the logs of Iceberg, Parquet and Hadoop in a table worker. Iceberg logs a stack trace for each retry, and
 * the worker reports failures itself in one line.
 */
final class IcebergLogSilencer {
    private IcebergLogSilencer() {}

    static void silence() {
        if (System.getProperty("logback.configurationFile") == null) {
            for (String library : List.of("org.apache.iceberg", "org.apache.parquet", "org.apache.hadoop")) {
                ((Logger) LoggerFactory.getLogger(library)).setLevel(Level.OFF);
            }
        }
    }
}
