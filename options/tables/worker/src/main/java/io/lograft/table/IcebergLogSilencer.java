package io.lograft.table;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * Turns off the logging of the Iceberg, Parquet and Hadoop libraries in the process that writes topics to Iceberg
 * tables. Iceberg would log a stack trace for each retry, whereas that process reports a failure itself in one line.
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
