package io.lograft.cli.log;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.NioFileStore;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.WaitNotice;
import io.lograft.model.Amount;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code log repair}: makes the damaged logs of a stopped broker usable again. */
@Command(
        name = "repair",
        description =
                "Cut off the doubtful end of each log that is too damaged to open, for partitions that have no other replica."
                        + " The segments that change are kept. Damaged ranges before the end stay. The broker must be stopped.",
        footer = {"", "Example:", "  lograft log repair data/log"})
final class LogRepairCommand implements Callable<Integer> {
    private static final String IDENTITY = "meta.properties";

    @Parameters(paramLabel = "DIR", description = "A log directory, or the directory of one partition in it.")
    private Path path;

    @Spec
    private CommandSpec spec;

    record RepairedLog(
            String topic,
            int partition,
            String damage,
            long logEndOffset,
            List<String> keptIn,
            List<Range> damagedRanges,
            List<String> steps) {}

    record Range(long firstOffset, long lastOffset) {}

    @Override
    public Integer call() {
        CliContext.of(spec).print(run());
        return 0;
    }

    private CliCommandResult run() {
        try {
            Path given = path.toRealPath();
            Path root = Files.exists(given.resolve(IDENTITY))
                    ? given
                    : given.resolve("..").normalize();
            if (!Files.exists(root.resolve(IDENTITY))) {
                throw new CliFailure(CliFailure.USAGE, path + " is neither a log directory nor a partition in one");
            }
            requireOwner(root);
            try (LogDirectory directory = LogDirectory.open(new NioFileStore(root), "")) {
                List<TopicPartition> names = directory.inventory().entries(LogFolder.State.IN_USE).stream()
                        .map(log -> log.folder().partition())
                        .filter(name -> given.equals(root) || given.endsWith(name.toString()))
                        .toList();
                if (names.isEmpty()) {
                    throw new CliFailure(CliFailure.USAGE, path + " has no log that a broker would open");
                }
                AtomicInteger checkedCount = new AtomicInteger();
                try (var _ = WaitNotice.of(
                        CliContext.of(spec).err(),
                        "checking",
                        () -> checkedCount.get() + " of " + Amount.of(names.size(), "log"))) {
                    return repair(directory, names, checkedCount);
                }
            }
        } catch (LogDirectory.InUseException running) {
            throw new CliFailure("STORAGE_ERROR", running.getMessage() + "; stop the broker first");
        } catch (IOException failed) {
            throw new CliFailure("STORAGE_ERROR", DiskFault.describe(failed));
        }
    }

    /**
     * Fails unless the current user owns the log directory, because the broker could not write to another user's files.
     */
    private static void requireOwner(Path root) throws IOException {
        UserPrincipal owner = Files.getOwner(root.resolve(IDENTITY));
        Path probe = Files.createTempFile(root, "repair", ".tmp");
        try {
            if (!Files.getOwner(probe).equals(owner)) {
                throw new CliFailure(CliFailure.USAGE, "run this command as " + owner.getName() + ", who owns " + root);
            }
        } finally {
            Files.delete(probe);
        }
    }

    private static CliCommandResult repair(
            LogDirectory directory, List<TopicPartition> names, AtomicInteger checkedCount) {
        List<RepairedLog> repaired = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        for (TopicPartition name : names) {
            try {
                directory
                        .repairs()
                        .repair(name, System.currentTimeMillis())
                        .ifPresent(done -> repaired.add(new RepairedLog(
                                name.topic(),
                                name.partition(),
                                done.damage(),
                                done.logEndOffset(),
                                done.keptIn(),
                                done.damagedRanges().stream()
                                        .map(range -> new Range(range.startOffset(), range.endOffset() - 1))
                                        .toList(),
                                done.steps())));
            } catch (IOException failed) {
                failures.add(name + " cannot be repaired: " + DiskFault.describe(failed));
            }
            checkedCount.incrementAndGet();
        }
        List<String> lines =
                repaired.stream().flatMap(log -> describe(log).lines()).toList();
        return CliCommandResult.of(repaired, out -> {
                    lines.forEach(out::println);
                    if (lines.isEmpty() && failures.isEmpty()) {
                        out.println(
                                "no log is too damaged to open; to check all records, run: lograft log dump --verify");
                    }
                })
                .then(() -> {
                    if (!failures.isEmpty()) {
                        throw new CliFailure("CORRUPT_LOG", String.join("; ", failures));
                    }
                });
    }

    private static String describe(RepairedLog log) {
        return log.topic() + "-" + log.partition() + " ends at offset " + log.logEndOffset()
                + " now, and may lack acknowledged records"
                + "\n  damage: " + log.damage()
                + log.steps().stream().map(step -> "\n  step: " + step).collect(Collectors.joining())
                + (log.keptIn().isEmpty() ? "" : "\n  kept in: " + String.join(", ", log.keptIn()))
                + log.damagedRanges().stream()
                        .map(range -> "\n  still damaged: offsets " + range.firstOffset() + " to " + range.lastOffset())
                        .collect(Collectors.joining())
                + "\n  if it has no leader once the broker runs: "
                + ShellCommand.lograft("topic elect-leader")
                        .argument(log.topic() + ":" + log.partition())
                        .flag("--unclean");
    }
}
