package io.lograft.table;

import io.lograft.cli.Main;

/**
 * The main class of the CLI with the worker that writes topics to Iceberg tables included. The launch scripts use this
 * class for {@code table run}.
 */
public final class TableMain {
    private TableMain() {}

    public static void main(String[] args) {
        IcebergLogSilencer.silence();
        Main.runAndExit(args, IcebergTableWorker::run);
    }
}
