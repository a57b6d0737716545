package io.lograft.cli.table;

import io.lograft.cli.ParentOnlyCommand;
import picocli.CommandLine.Command;

/** {@code table …}: the CLI commands that write topics to Apache Iceberg tables, and show their progress. */
@Command(
        name = "table",
        description = "Write topics to Apache Iceberg tables, and show how far they are.",
        subcommands = {IcebergTableRunCommand.class, IcebergTableStatusCommand.class})
public final class IcebergTableCommand extends ParentOnlyCommand {
    private final IcebergJobRunner worker;

    public IcebergTableCommand(IcebergJobRunner worker) {
        this.worker = worker;
    }

    IcebergJobRunner worker() {
        return worker;
    }
}
