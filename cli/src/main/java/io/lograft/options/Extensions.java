package io.lograft.options;

import io.lograft.cli.CliExtension;
import io.lograft.cli.table.IcebergJobRunner;
import io.lograft.options.mirrors.MirrorExtension;
import io.lograft.options.queues.QueueExtension;
import io.lograft.options.remote.RemoteStorageExtension;
import io.lograft.options.schemas.SchemaExtension;
import io.lograft.options.tables.TableExtension;
import java.util.List;

/** The list of all options. */
public final class Extensions {
    private Extensions() {}

    /** Creates the options for one broker or one command. An option comes after those that it needs. */
    public static List<CliExtension> all() {
        return all(IcebergJobRunner.MISSING);
    }

    /** The same for a process that has the worker for tables, whose jars only {@code table run} gets. */
    public static List<CliExtension> all(IcebergJobRunner tableWorker) {
        QueueExtension queues = new QueueExtension();
        SchemaExtension schemas = new SchemaExtension();
        return List.of(
                queues,
                schemas,
                new MirrorExtension(queues, schemas),
                new TableExtension(tableWorker),
                new RemoteStorageExtension(queues, schemas));
    }
}
