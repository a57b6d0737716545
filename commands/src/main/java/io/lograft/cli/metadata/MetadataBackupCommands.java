package io.lograft.cli.metadata;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.OwnerOnlyFileWriter;
import io.lograft.cli.RootCommand;
import io.lograft.cli.TextTable;
import io.lograft.cli.WaitNotice;
import io.lograft.cli.broker.MetadataQuorumRestorer;
import io.lograft.client.Admin;
import io.lograft.client.ClusterDescription;
import io.lograft.client.LeaderElection;
import io.lograft.client.Lograft;
import io.lograft.client.QuorumDescription;
import io.lograft.client.TopicDescription;
import io.lograft.model.Amount;
import io.lograft.model.SealedNames;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The {@code metadata} commands that back up the cluster's metadata, and recover a quorum that has lost its majority.
 * The commands are declared in the order in which an operator runs them.
 */
final class MetadataBackupCommands {
    private MetadataBackupCommands() {}

    /** {@code metadata save}. */
    @Command(
            name = "save",
            description = "Save topics, replicas, brokers, settings, users and ACLs to a file. Records are not"
                    + " saved. This works without a controller.",
            footer = {"", "Example:", "  lograft metadata save metadata.backup"})
    static final class Save extends ConnectedCommand {
        @Parameters(
                paramLabel = "FILE",
                description = "The file to write. It is replaced only when the new content is on disk.")
        private Path file;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) throws IOException {
            OwnerOnlyFileWriter.check(file);
            byte[] backup = cluster.admin().operations().saveMetadata();
            if (cluster.admin().describeCluster().controllerId() < 0) {
                context.err().println("warning: the broker reaches no controller, so others may have newer metadata");
            }
            // A backup has the hashes of all passwords.
            OwnerOnlyFileWriter.write(file, backup);
            record Saved(String file, int bytes) {}
            return CliCommandResult.of(
                    new Saved(file.toString(), backup.length),
                    "saved the metadata in " + file + ", " + Amount.of(backup.length, "byte"));
        }
    }

    /** Makes a stopped broker the only voter of a new quorum. */
    abstract static class NewQuorumCommand implements Callable<Integer> {
        @Option(
                names = {"-c", "--config"},
                paramLabel = "FILE",
                description = "Configuration of the broker on this machine.")
        private Path configFile;

        @Option(
                names = "--server-properties",
                paramLabel = "FILE",
                description = "Instead of --config, the Kafka file that kafka-server-start.sh starts this broker with.")
        private Path kafkaFile;

        @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A setting that the broker is started with.")
        private List<String> sets = new ArrayList<>();

        @Option(
                names = "--execute",
                description =
                        "Apply it: LATER CHANGES OF THE METADATA ARE LOST. Default: only show how recent the metadata is.")
        private boolean isMeant;

        @Option(
                names = "--without-remote-storage",
                description =
                        "Do not read remote storage, which is gone for good. IF IT COMES BACK, LATER UPLOADS ARE DELETED.")
        private boolean ignoresRemoteStorage;

        @Option(
                names = "--ignore-newer",
                description = "Do not take a newer copy of the metadata from this broker's log directories.")
        private boolean ignoresNewerCopies;

        @Spec
        private CommandSpec spec;

        private record Restored(
                boolean executed,
                String clusterId,
                long metadataIndex,
                Instant timeMs,
                int topicCount,
                boolean hasSchemaRegistry,
                int brokerId,
                Optional<MetadataQuorumRestorer.RestoredAccess> access,
                Optional<Uploads> remoteStorage,
                String source) {}

        private record Uploads(int changedPartitions, List<String> notes) {}

        abstract Optional<Path> backup();

        @Override
        public final Integer call() throws IOException {
            CliContext context = CliContext.of(spec);
            if (configFile != null && kafkaFile != null) {
                throw new CliFailure(CliFailure.USAGE, "give either --config or --server-properties");
            }
            MetadataQuorumRestorer.Restored founded;
            try (var _ = WaitNotice.of(context.err(), "reading the metadata and what was uploaded since")) {
                founded = MetadataQuorumRestorer.restore(
                        new MetadataQuorumRestorer.Request(
                                backup(),
                                Optional.ofNullable(configFile),
                                Optional.ofNullable(kafkaFile),
                                sets,
                                !isMeant,
                                ignoresRemoteStorage,
                                ignoresNewerCopies),
                        context.catalog().laterUploads(),
                        context.environment());
            }
            context.print(CliCommandResult.of(
                    new Restored(
                            isMeant,
                            founded.clusterId(),
                            founded.index(),
                            founded.time(),
                            founded.topicCount(),
                            founded.hasRegistry(),
                            founded.brokerId(),
                            founded.access(),
                            founded.uploads().map(uploads -> new Uploads(uploads.partitionCount(), uploads.notes())),
                            founded.source().toString()),
                    out -> {
                        out.println("metadata of cluster " + founded.clusterId() + " up to index " + founded.index()
                                + ", of "
                                + founded.time().truncatedTo(ChronoUnit.SECONDS) + ", with "
                                + Amount.of(founded.topicCount(), "topic"));
                        out.println("taken from " + founded.source());
                        founded.uploads().ifPresent(uploads -> {
                            out.println("brought up to date from remote storage: "
                                    + Amount.of(uploads.partitionCount(), "partition"));
                            uploads.notes().forEach(note -> out.println("note: " + note));
                        });
                        if (!founded.isFromLogs()) {
                            founded.access().ifPresent(access -> warning(access).forEach(out::println));
                            registryWarning(founded).ifPresent(out::println);
                        }
                        if (isMeant) {
                            nextSteps(founded).forEach(out::println);
                        } else {
                            out.println(
                                    "nothing was changed; choose the metadata with the highest index, and add --execute");
                        }
                    }));
            return RootCommand.DONE;
        }
    }

    /** Returns the warning that older metadata readmits users who have lost access since. */
    static List<String> warning(MetadataQuorumRestorer.RestoredAccess access) {
        return List.of(
                "warning: users, passwords, roles, ACLs and blocks return to that time, so users who lost access since then get it back",
                "  users with a password, as it was then: " + names(access.passwordUsers()),
                "  blocked users: " + names(access.blockedUsers())
                        + "; every other user's certificate or token is accepted",
                "  ACLs: " + access.aclCount());
    }

    static Optional<String> registryWarning(MetadataQuorumRestorer.Restored founded) {
        return founded.hasRegistry()
                ? Optional.empty()
                : Optional.of("warning: these metadata have no schema registry. If schemas were registered since, their"
                        + " records cannot be decoded until you import them from the files that the brokers keep");
    }

    private static String names(List<String> users) {
        return users.isEmpty() ? "none" : String.join(", ", users);
    }

    static List<String> nextSteps(MetadataQuorumRestorer.Restored founded) {
        List<String> steps = new ArrayList<>(List.of(
                "move metadata.dir of every other broker away; if it is also a log directory, move only its folder \"metadata\"",
                "start this broker, then all others"));
        Instant since = founded.time().truncatedTo(ChronoUnit.SECONDS);
        if (founded.access().isPresent() && !founded.isFromLogs()) {
            steps.add("repeat every change to users, passwords, roles, ACLs and blocks since "
                    + since
                    + "; the access_changed lines in the audit logs of all brokers list them");
        }
        steps.add("lograft metadata resume");
        steps.add("if a broker is gone for good, start a new one, and run: lograft broker replace ID --with NEW");
        steps.add("lograft metadata add-voter ID, for each other voter");
        if (!founded.isFromLogs()) {
            steps.addAll(stepsForOlderMetadata(since));
        }
        steps.add("if you use the built-in schema registry, which takes no new schemas until then: lograft schema"
                + " config --mode READWRITE");
        steps.add("lograft metadata resume-deletions");
        List<String> lines = new ArrayList<>(List.of(
                "retention and all other deletions are paused until the last step",
                "broker " + founded.brokerId() + " is the only voter now. Next:"));
        for (int at = 0; at < steps.size(); at++) {
            lines.add("  " + (at + 1) + ". " + steps.get(at));
        }
        return lines;
    }

    private static List<String> stepsForOlderMetadata(Instant since) {
        return List.of(
                // Also with a registry in the metadata, because its replicas may have moved since.
                "before you start producers, if a log directory has unclaimed/N/__schemas-0: lograft schema import"
                        + " --from-logs LOG_DIR/unclaimed/N",
                "if topics or partitions were added since: lograft kafka import LOG_DIR/unclaimed/N...; then set the"
                        + " settings of the new topics and the offsets of their groups again",
                "delete each queue that was created since, and create it again",
                "repeat the other changes since " + since
                        + ", above all longer retentions, cleanup policies and \"topic restore\"");
    }

    /** {@code metadata restore}. */
    @Command(
            name = "restore",
            description =
                    "Start a new quorum on this machine's broker with saved metadata, or with a newer copy from its log directories. All brokers must be stopped.",
            footer = {"", "Example:", "  lograft metadata restore metadata.backup -c broker.properties --execute"})
    static final class Restore extends NewQuorumCommand {
        @Parameters(paramLabel = "FILE", description = "A file that 'metadata save' wrote.")
        private Path file;

        @Override
        Optional<Path> backup() {
            return Optional.of(file);
        }
    }

    /** {@code metadata recover}. */
    @Command(
            name = "recover",
            description =
                    "Start a new quorum with the metadata in this broker's log directories, or that of its voter. All brokers must be stopped.",
            footer = {"", "Example:", "  lograft metadata recover -c broker.properties --execute"})
    static final class Recover extends NewQuorumCommand {
        @Override
        Optional<Path> backup() {
            return Optional.empty();
        }
    }

    /** {@code metadata resume}. */
    @Command(
            name = "resume",
            description =
                    "After restore or recover: in each partition without a leader, elect the replica with the most records.",
            footer = {"", "Example:", "  lograft metadata resume --without 2,3"})
    static final class Resume extends ConnectedCommand {
        @Option(
                names = "--without",
                paramLabel = "ID",
                split = ",",
                description = "Do not wait for these brokers, which are gone or have lost a disk. RECORDS THAT ONLY"
                        + " THEY HAVE ARE LOST.")
        private List<Integer> gone = new ArrayList<>();

        @Option(
                names = "--ignore-newer",
                description =
                        "Continue although a broker has a newer copy of the metadata. THE LATER CHANGES ARE LOST.")
        private boolean ignoresNewerCopies;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            Admin admin = cluster.admin();
            // Replicas may have moved to a broker that had none at the time of the backup.
            List<Integer> missing = admin.describeCluster().brokers().stream()
                    .filter(broker -> broker.isFenced() || broker.offlineDirectories() > 0)
                    .map(ClusterDescription.Broker::id)
                    .filter(id -> !gone.contains(id))
                    .toList();
            if (!missing.isEmpty()) {
                throw new CliFailure(
                        "UNSAFE_CHANGE",
                        "not back with all log directories, and may hold the only copy of some records: broker "
                                + TextTable.numbers(missing) + "; start them, or accept the loss with --without "
                                + TextTable.numbers(missing));
            }
            QuorumDescription.Conflicts conflicts = admin.describeQuorum().conflicts();
            if (!conflicts.withNewerMetadata().isEmpty() && !ignoresNewerCopies) {
                throw new CliFailure(
                        "UNSAFE_CHANGE",
                        "the restored metadata is older than the copy on broker "
                                + TextTable.numbers(conflicts.withNewerMetadata())
                                + "; stop all brokers and run \"lograft metadata recover\" there, or give up the later changes with --ignore-newer");
            }
            boolean isOutdated = !conflicts.withNewerMetadata().isEmpty()
                    || !conflicts.withUnknownLogs().isEmpty();
            Optional<String> reset = new EarliestResetRenewal(admin).beforeElections();
            int elected = 0;
            List<TopicPartition> left = new ArrayList<>();
            List<String> topics = waitingTopics(admin);
            AtomicInteger done = new AtomicInteger();
            try (var _ = WaitNotice.of(
                    context.err(), "electing leaders", () -> done.get() + " of " + Amount.of(topics.size(), "topic"))) {
                for (String topic : topics) {
                    for (LeaderElection election : admin.electLeaders(topic, List.of(), LeaderElection.Type.UNCLEAN)) {
                        if (election.isHeld()) {
                            elected++;
                        } else if (election.leader() < 0) {
                            left.add(new TopicPartition(topic, election.partition()));
                        }
                    }
                    done.incrementAndGet();
                }
            }
            record Resumed(int elected, List<String> offline) {}
            return CliCommandResult.of(
                            new Resumed(
                                    elected, left.stream().map(Object::toString).toList()),
                            Amount.past(elected, "leader") + " elected")
                    .then(() -> {
                        reset.ifPresent(note -> context.err().println("note: " + note));
                        if (isOutdated) {
                            context.err()
                                    .println("note: the metadata is older than the logs. Groups, queues and the"
                                            + " automatic creation of topics wait, and deletions stay paused, until you run:"
                                            + " lograft metadata resume-deletions");
                        } else if (admin.describeCluster().gaps().deletionsPaused()) {
                            context.err()
                                    .println("note: deletions stay paused until you run: lograft metadata"
                                            + " resume-deletions");
                        }
                        if (!left.isEmpty()) {
                            throw new CliFailure(
                                    "NO_ELIGIBLE_LEADER", "there is no live replica of " + Amount.some(left));
                        }
                    });
        }

        /**
         * Lists the topics that need an election. That includes deleted topics, which need leaders for the last upload
         * that restore points wait for.
         */
        private static List<String> waitingTopics(Admin admin) {
            List<String> names = new ArrayList<>();
            ClusterDescription cluster = admin.describeCluster();
            if (cluster.gaps().awaitsResume()) {
                admin.storage().status("").deletedTopics().stream()
                        .filter(topic -> !topic.brokersWithLogs().isEmpty())
                        .forEach(topic -> names.add(SealedNames.of(topic.name(), topic.id())));
            }
            admin.describeTopics(List.of()).stream()
                    .filter(topic -> topic.partitions().stream().anyMatch(TopicDescription.Partition::isOffline))
                    .forEach(topic -> names.add(topic.name()));
            return names;
        }
    }

    /** {@code metadata resume-deletions}. */
    @Command(
            name = "resume-deletions",
            description = {
                "After restore or recover: let retention, compaction and all other deletions run again.",
                "They apply the present settings at once, so repeat the changes since the backup first.",
                "Groups and queues that wait because the metadata is older than the logs continue too."
            },
            footer = {"", "Example:", "  lograft metadata resume-deletions"})
    static final class ResumeDeletions extends ConnectedCommand {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            boolean wasPaused = cluster.admin().describeCluster().gaps().deletionsPaused();
            Optional<String> reset = new EarliestResetRenewal(cluster.admin()).beforeConfirmation();
            // The broker that has answered may be behind, so the controller is asked in any case.
            cluster.admin().operations().resumeDeletions();
            record Resumed(boolean wasPaused) {}
            return CliCommandResult.of(
                            new Resumed(wasPaused),
                            wasPaused ? "retention and all other deletions run again" : "deletions were not paused")
                    .then(() -> reset.ifPresent(note -> context.err().println("note: " + note)));
        }
    }
}
