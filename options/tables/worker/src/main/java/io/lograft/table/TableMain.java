package io.lograft.table;

import io.lograft.cli.Main;

/**
 * The main class that the launch scripts use for {@code table run}. It starts the ordinary CLI, and supplies it with
 * the code that writes topics to Iceberg tables.
 */
public final class TableMain {
    private TableMain() {}

    public static void main(String[] args) {
        IcebergLogSilencer.silence();
        Main.runAndExit(args, IcebergTableWorker::run);
    }
}
