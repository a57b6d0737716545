package io.lograft.cli.broker;

import io.lograft.broker.app.disk.BrokerDirectoryLayout;
import io.lograft.broker.host.MetadataCopyFile;
import io.lograft.broker.host.RestoredCopyMark;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.NioFileStore;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.RootCommand;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataRecord.CopyRestoreRecord;
import io.lograft.metadata.control.OffsetGapPlanner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.StreamsChangelogs;
import io.lograft.model.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code cluster restore-files}: marks log directories as a copy to which the cluster goes back.
 *
 * <p>The restore has to pass every jump of offsets that the cluster has made since the copy, in a restore of any kind or in a
 * failover. The copy cannot know of those, so the replaced files or the operator have to tell. The restore's number is that of
 * the copy plus the jumps that it has to make.
 */
@Command(
        name = "restore-files",
        description =
                "After you have put back a copy of the brokers' files: make the cluster skip the offsets and schema ids"
                        + " that it has used since. Run it for each broker, before you start any.",
        footer = {
            "",
            "Example:",
            "  lograft cluster restore-files /var/lib/lograft/log --replaces /var/lib/lograft/log.replaced"
        })
public final class RestoreFilesCommand implements Callable<Integer> {
    /** The jump of schema ids grows with the square of this count. */
    private static final int EARLIER_RESTORES_MAX = 100;

    @Parameters(paramLabel = "LOG_DIR", arity = "1..*", description = "The restored log directories.")
    private List<Path> directories;

    @Option(
            names = "--replaces",
            paramLabel = "LOG_DIR",
            description =
                    "A log directory that the cluster has used last. It tells how far restores and failovers have skipped.")
    private Path replaced;

    @Option(
            names = "--earlier-restores",
            paramLabel = "N",
            description =
                    "Instead of --replaces, if those files are lost: the number of failovers and of restores of any kind"
                            + " since the copy was made. A higher number is safe.")
    private Integer earlierCount;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        if ((replaced == null) == (earlierCount == null)) {
            throw new CliFailure(
                    CliFailure.USAGE,
                    "give either --replaces LOG_DIR, or --earlier-restores N if the replaced files are lost");
        }
        if (earlierCount != null && (earlierCount < 0 || earlierCount > EARLIER_RESTORES_MAX)) {
            throw new CliFailure(CliFailure.USAGE, "--earlier-restores takes 0 to " + EARLIER_RESTORES_MAX);
        }
        List<ClusterImage> copies = new ArrayList<>();
        for (Path directory : directories) {
            metadataIn(directory).ifPresent(copies::add);
        }
        ClusterImage newest = copies.stream()
                .max(Comparator.comparingLong(ClusterImage::index))
                .orElse(ClusterImage.empty());
        CopyRestoreRecord copied = newest.remote().copyRestore();
        int number = 1
                + (replaced == null
                        ? copied.number() + earlierCount * copied.laterJumpCount()
                        : lastNumber(newest, copies));
        for (Path directory : directories) {
            RestoredCopyMark.write(new NioFileStore(directory), number);
        }
        boolean raisesVersion = copies.stream().noneMatch(copy -> copy.supports(Feature.COPY_RESTORES));

        record Marked(List<String> directories, int restoreNumber, boolean raisesMetadataVersion) {}
        Marked result = new Marked(directories.stream().map(Path::toString).toList(), number, raisesVersion);
        CliContext.of(spec).print(CliCommandResult.of(result, out -> {
            directories.forEach(directory -> out.println("marked " + directory + " as a restored copy"));
            out.println("at the next start, offsets and schema ids skip those that were lost");
            out.println(
                    "note: for a day after that, a group or queue that has no offset starts at the first record, also a"
                            + " new one. To end that once all applications have committed, run: "
                            + ShellCommand.lograft("broker config")
                                    .option("--remove", GroupSettingTable.EARLIEST_RESET.key()));
            out.println("note: a Kafka Streams application with state stores then waits for you. To let it continue, "
                    + StreamsChangelogs.cure("APPLICATION-ID"));
            if (raisesVersion) {
                out.println("note: that start waits for all voters, and raises the metadata version to "
                        + Feature.COPY_RESTORES.version() + ", so no broker of an earlier version can join");
            }
        }));
        return RootCommand.DONE;
    }

    private int lastNumber(ClusterImage newest, List<ClusterImage> copies) throws IOException {
        ClusterImage last = metadataIn(replaced)
                .orElseThrow(() ->
                        refused(replaced + " has no copy of the metadata; name another, or give --earlier-restores"));
        for (Path directory : directories) {
            if (Files.isSameFile(directory, replaced)) {
                throw refused(replaced + " is the copy itself; name a directory that it has replaced");
            }
        }
        if (copies.stream().anyMatch(copy -> !copy.clusterId().equals(last.clusterId()))) {
            throw refused(replaced + " belongs to another cluster, " + last.clusterId());
        }
        int restored =
                Math.max(last.remote().copyRestore().number(), RestoredCopyMark.read(new NioFileStore(replaced)));
        return Math.max(restored, newest.remote().copyRestore().number() + OffsetGapPlanner.jumpsBetween(newest, last));
    }

    /** Returns the metadata that a stopped broker has left in a log directory. Those of versions before 0.7.0 have none. */
    private static Optional<ClusterImage> metadataIn(Path directory) throws IOException {
        if (!BrokerDirectoryLayout.isLogDirectory(directory)) {
            throw refused(directory + " is not a broker's log directory; name those of log.dirs");
        }
        NioFileStore store = new NioFileStore(directory);
        if (LogDirectory.isInUse(store)) {
            throw refused("a broker still uses " + directory + "; stop all brokers first");
        }
        return MetadataCopyFile.read(store).map(MetadataBackup::image);
    }

    private static CliFailure refused(String why) {
        return new CliFailure("UNSAFE_CHANGE", why);
    }
}
