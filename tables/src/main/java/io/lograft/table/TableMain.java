package io.lograft.table;

import io.lograft.cli.Main;

/** The command line with the worker for tables. The launchers choose this class for {@code table run}. */
public final class TableMain {
    private TableMain() {}

    public static void main(String[] args) {
        LibraryLogs.quieten();
        Main.runAndExit(args, TableWorker::run);
    }
}
