package io.lograft.cli.table;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import java.io.IOException;

/**
 * The interface through which the CLI command {@code table run} starts the job that writes topics to Iceberg tables.
 * The implementation is in the module {@code worker}.
 */
public interface IcebergJobRunner {
    /** The stub for a process that was started without the worker's jars. It always fails. */
    IcebergJobRunner MISSING = (job, context) -> {
        throw new CliFailure(
                "UNAVAILABLE", "this process lacks the worker for tables; type \"table run\" directly after lograft");
    };

    /** Returns when the job is done, or a signal has ended it. */
    CliCommandResult run(IcebergExportParameters job, CliContext context) throws InterruptedException, IOException;
}
