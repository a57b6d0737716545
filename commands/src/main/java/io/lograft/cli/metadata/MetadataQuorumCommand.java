package io.lograft.cli.metadata;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.ParentOnlyCommand;
import io.lograft.cli.TextTable;
import io.lograft.client.Lograft;
import io.lograft.client.QuorumDescription;
import io.lograft.client.TopicListing;
import io.lograft.model.InternalTopic;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code metadata …}: the CLI commands that show, change, back up and restore the metadata quorum. */
@Command(
        name = "metadata",
        description = "Show, change, back up and restore the metadata quorum.",
        subcommands = {
            MetadataQuorumCommand.Status.class,
            VoterCommands.TransferLeader.class,
            VoterCommands.AddVoter.class,
            VoterCommands.RemoveVoter.class,
            VoterCommands.ReplaceVoter.class,
            MetadataQuorumCommand.Upgrade.class,
            MetadataBackupCommands.Save.class,
            MetadataBackupCommands.Restore.class,
            MetadataBackupCommands.Recover.class,
            MetadataBackupCommands.Resume.class,
            MetadataBackupCommands.ResumeDeletions.class
        })
public final class MetadataQuorumCommand extends ParentOnlyCommand {

    /** {@code metadata status}. */
    @Command(
            name = "status",
            description = "Show leader, term, indexes, and each voter's progress.",
            footer = {"", "Example:", "  lograft metadata status"})
    static final class Status extends ConnectedCommand {
        private record Quorum(
                int leaderId, long term, long commitIndex, long appliedIndex, long snapshotIndex, List<Voter> voters) {}

        private record Voter(
                int brokerId,
                String address,
                long matchIndex,
                long lag,
                long silentMs,
                boolean stalled,
                String directoryId,
                boolean hasNewDirectory,
                boolean differs) {}

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            QuorumDescription quorum = cluster.admin().describeQuorum();
            return CliCommandResult.of(
                    new Quorum(
                            quorum.leaderId(),
                            quorum.term(),
                            quorum.commitIndex(),
                            quorum.appliedIndex(),
                            quorum.snapshotIndex(),
                            quorum.voters().stream()
                                    .map(voter -> json(voter, quorum))
                                    .toList()),
                    out -> {
                        out.println("leader " + (quorum.leaderId() < 0 ? "none" : quorum.leaderId()) + ", term "
                                + quorum.term() + ", committed " + quorum.commitIndex() + ", applied "
                                + quorum.appliedIndex()
                                + ", snapshot " + quorum.snapshotIndex());
                        TextTable table = new TextTable(
                                "VOTER", "ADDRESS", "ROLE", "MATCH", "LAG", "HEARD-MS", "STATE", "DIRECTORY");
                        for (QuorumDescription.Voter voter : quorum.voters()) {
                            table.row(
                                    voter.brokerId(),
                                    voter.address(),
                                    voter.brokerId() == quorum.leaderId() ? "leader" : "follower",
                                    numberOrNothing(voter.matchIndex()),
                                    voter.matchIndex() < 0 ? "-" : voter.lag(),
                                    numberOrNothing(voter.silentMs()),
                                    quorum.leaderId() < 0 ? "unknown" : state(voter, quorum),
                                    voter.directoryId());
                        }
                        out.print(table);
                    });
        }

        private static Voter json(QuorumDescription.Voter voter, QuorumDescription quorum) {
            return new Voter(
                    voter.brokerId(),
                    voter.address(),
                    voter.matchIndex(),
                    voter.lag(),
                    voter.silentMs(),
                    voter.isStalled(),
                    voter.directoryId(),
                    voter.hasNewDirectory(),
                    quorum.conflicts().differingVoters().contains(voter.brokerId()));
        }

        private static Object numberOrNothing(long number) {
            return number < 0 ? "-" : number;
        }

        private static String state(QuorumDescription.Voter voter, QuorumDescription quorum) {
            if (quorum.conflicts().differingVoters().contains(voter.brokerId())) {
                return "differs";
            }
            if (voter.isStalled()) {
                return "stalled";
            }
            if (voter.hasNewDirectory()) {
                return "new directory";
            }
            return voter.isSilent() ? "silent" : "ok";
        }
    }

    /** {@code metadata upgrade}. */
    @Command(
            name = "upgrade",
            description = {
                "Raise the metadata version if metadata.upgrade.auto=false has held it back. All brokers must run the new version.",
                "You cannot downgrade brokers afterwards."
            },
            footer = {"", "Example:", "  lograft metadata upgrade"})
    static final class Upgrade extends ConnectedCommand {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            int version = cluster.admin().operations().upgradeMetadata();
            record Upgraded(int metadataVersion) {}
            return CliCommandResult.of(new Upgraded(version), "the metadata version is " + version)
                    .then(() -> warnOfTakenNames(context, cluster));
        }

        private static void warnOfTakenNames(CliContext context, Lograft cluster) {
            for (TopicListing topic : cluster.admin().listTopics()) {
                InternalTopic.named(topic.name())
                        .filter(reserved -> InternalTopic.of(topic.name(), topic.isInternal())
                                .isEmpty())
                        .ifPresent(reserved -> context.err().println("warning: " + reserved.nameTaken()));
            }
        }
    }
}
