package io.lograft.cli.table;

import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.Result;
import java.io.IOException;

/**
 * Runs the worker of {@code table run}, which writes topics to Iceberg tables. The module {@code tables} implements it.
 */
public interface TableEngine {
    /** The stub for a process that was started without the worker's jars. It always fails. */
    TableEngine MISSING = (job, context) -> {
        throw new CliFailure(
                "UNAVAILABLE", "this process lacks the worker for tables; type \"table run\" directly after lograft");
    };

    /** Returns when the job is done, or a signal has ended it. */
    Result run(TableJob job, CliContext context) throws InterruptedException, IOException;
}
