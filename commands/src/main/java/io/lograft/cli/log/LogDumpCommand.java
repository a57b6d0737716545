package io.lograft.cli.log;

import io.lograft.broker.dump.LogDump;
import io.lograft.broker.dump.LogDumpOptions;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.ReadOnlyFiles;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code log dump}: shows and checks the files of a broker. */
@Command(
        name = "dump",
        description = "Show what is in a file or directory of a broker: segments, indexes, producer snapshots,"
                + " checkpoints, a partition, a log directory, a metadata directory. Reads only, takes no lock, and may run"
                + " beside a live broker.",
        footer = {"", "Example:", "  lograft log dump data/log/orders-3 --verify"})
final class LogDumpCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE|DIR", description = "What to show.")
    private Path path;

    @Option(
            names = "--verify",
            description =
                    "Check everything, and show problems instead of contents. The exit status is 1 if there is a problem.")
    private boolean isVerifying;

    @Option(names = "--from", paramLabel = "OFFSET", description = "Begin here. In Raft logs: at this index.")
    private Long from;

    @Option(names = "--to", paramLabel = "OFFSET", description = "End here, inclusive.")
    private Long to;

    @Option(names = "--records", description = "With --verify: show batches with their records, too.")
    private boolean showsRecords;

    @Option(names = "--no-records", description = "Show batches without their records.")
    private boolean hidesRecords;

    @Option(
            names = "--compacted",
            description = "Allow gaps between batches, even if the log is not marked as compacted.")
    private boolean isCompacted;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        CliContext context = CliContext.of(spec);
        DumpedTypes added = context.catalog().dumpedTypes();
        try {
            if (LogDump.run(options(context), added.files(), added.topics(), context.out()) > 0) {
                throw new CliFailure("CORRUPT_LOG", "damage was found; see the problems above");
            }
            return 0;
        } catch (IOException e) {
            throw new CliFailure("STORAGE_ERROR", DiskFault.describe(e));
        }
    }

    private LogDumpOptions options(CliContext context) {
        try {
            return new LogDumpOptions(
                    ReadOnlyFiles.absolute(path.toString()),
                    isVerifying,
                    from == null ? 0 : from,
                    to == null ? Long.MAX_VALUE : to,
                    showsRecords || !(isVerifying || hidesRecords),
                    context.isJson(),
                    isCompacted);
        } catch (IllegalArgumentException wrong) {
            throw new CliFailure(CliFailure.USAGE, wrong.getMessage());
        }
    }
}
