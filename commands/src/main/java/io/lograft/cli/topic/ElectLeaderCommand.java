package io.lograft.cli.topic;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.TextTable;
import io.lograft.client.LeaderElection;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code topic elect-leader}: triggers a preferred or an unclean leader election. */
@Command(
        name = "elect-leader",
        description = {
            "Give leadership back to the preferred replicas.",
            "With --unclean: elect a leader for offline partitions, even if it lacks committed records."
        },
        footer = {"", "Example:", "  lograft topic elect-leader orders:3"})
final class ElectLeaderCommand extends ConnectedCommand {
    @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic;

    @Option(
            names = "--partition",
            paramLabel = "P",
            description = "This partition only. Default: all; those that need no election are skipped.")
    private Integer partition;

    @Option(
            names = "--unclean",
            description = "Let a live replica lead a partition without leader, though COMMITTED RECORDS MAY BE LOST. "
                    + "Use it only if the replicas that have them will not come back. The election is clean if the"
                    + " live replicas suffice for that.")
    private boolean isUnclean;

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        List<LeaderElection> elections = cluster.admin()
                .electLeaders(
                        topic,
                        partition == null ? List.of() : List.of(partition),
                        isUnclean ? LeaderElection.Type.UNCLEAN : LeaderElection.Type.PREFERRED);
        TextTable table = new TextTable("PARTITION", "LEADER", "EPOCH", "ELECTION");
        elections.forEach(election -> table.row(
                election.partition(),
                election.leader() < 0 ? "-" : election.leader(),
                election.leaderEpoch(),
                election.refusal()
                        .map(LograftException::getMessage)
                        .orElse(isUnclean && election.isClean() ? "held cleanly" : "held")));
        return CliCommandResult.of(json(elections), table).then(() -> {
            long unclean = elections.stream()
                    .filter(election -> election.isHeld() && !election.isClean())
                    .count();
            if (isUnclean && unclean > 0) {
                context.err()
                        .println("warning: " + Amount.past(unclean, "leader")
                                + " elected uncleanly; committed records may be lost");
            }
            Optional<LograftException> refusal = elections.stream()
                    .flatMap(election -> election.refusal().stream())
                    .filter(why -> partition != null || why.code() != ErrorCode.ELECTION_NOT_NEEDED)
                    .findFirst();
            if (refusal.isPresent()) {
                throw refusal.get();
            }
        });
    }

    private TopicJson.Elections json(List<LeaderElection> elections) {
        return new TopicJson.Elections(
                topic,
                isUnclean ? "unclean" : "preferred",
                elections.stream().map(this::json).toList());
    }

    private TopicJson.Election json(LeaderElection election) {
        return new TopicJson.Election(
                election.partition(),
                election.isHeld(),
                election.isHeld() && (election.isClean() || !isUnclean),
                election.leader(),
                election.leaderEpoch(),
                election.refusal().map(LograftException::code),
                election.refusal().map(LograftException::reason));
    }
}
