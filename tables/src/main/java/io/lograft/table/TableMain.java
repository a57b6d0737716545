package io.lograft.table;

import io.lograft.cli.Main;

/** The CLI's entry point with the Iceberg table worker included. The launchers use it for {@code table run}. */
public final class TableMain {
    private TableMain() {}

    public static void main(String[] args) {
        IcebergLogSilencer.silence();
        Main.runAndExit(args, TableWorker::run);
    }
}
