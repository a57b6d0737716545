package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.KafkaToolClients.await;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;

/** Implements {@code kafka-metadata-quorum.sh describe}. Brokers that do not vote have no copy of the log, and are not listed. */
final class MetadataQuorumTool {
    private static final KafkaToolOptionParser OPTIONS = new KafkaToolOptionParser("kafka-metadata-quorum.sh")
            .withSubcommand()
            .flags("status", "replication", "human-readable")
            .refused(
                    "\"lograft metadata\" adds and removes voters",
                    "controller-id",
                    "controller-directory-id",
                    "i",
                    "d",
                    "dry-run",
                    "unregister")
            .refused(KafkaToolOptionParser.NO_CONTROLLERS, "bootstrap-controller");

    private static final List<String> COLUMNS = List.of(
            "NodeId", "DirectoryId", "LogEndOffset", "Lag", "LastFetchTimestamp", "LastCaughtUpTimestamp", "Status");

    private MetadataQuorumTool() {}

    static TranslatedKafkaCommand quorum(List<String> arguments, KafkaToolLookups lookups) {
        KafkaToolCommandLine line = OPTIONS.parse(arguments, lookups);
        if (!line.positionals().equals(List.of("describe"))) {
            throw new KafkaToolUsageException(
                    "kafka-metadata-quorum.sh needs describe; \"lograft metadata\" adds and removes voters");
        }
        if (line.action("status", "replication").equals("status")) {
            line.allowOnly("status");
            return TranslatedKafkaCommand.by(
                    line, (clients, out) -> out.print(status(clients.cluster().clusterId(), describe(clients))));
        }
        LongFunction<String> time = line.has("human-readable")
                ? ms -> Math.max(0, System.currentTimeMillis() - ms) + " ms ago"
                : Long::toString;
        return TranslatedKafkaCommand.by(line, (clients, out) -> out.print(replication(describe(clients), time)));
    }

    private static QuorumInfo describe(KafkaToolClients clients) {
        return await(clients.admin().describeMetadataQuorum().quorumInfo());
    }

    private static String status(String clusterId, QuorumInfo quorum) {
        List<ReplicaState> voters = leaderFirst(quorum);
        ReplicaState leader = voters.getFirst();
        ReplicaState last = voters.stream()
                .min(Comparator.comparingLong(ReplicaState::logEndOffset))
                .orElseThrow();
        OptionalLong leaderMs = leader.lastCaughtUpTimestamp();
        OptionalLong lastMs = last.lastCaughtUpTimestamp();
        long lag = leader.logEndOffset() - last.logEndOffset();
        long lagMs = lag == 0
                ? 0
                : leaderMs.isPresent() && lastMs.isPresent() ? leaderMs.getAsLong() - lastMs.getAsLong() : -1;
        return "ClusterId:              " + clusterId
                + "\nLeaderId:               " + quorum.leaderId()
                + "\nLeaderEpoch:            " + quorum.leaderEpoch()
                + "\nHighWatermark:          " + quorum.highWatermark()
                + "\nMaxFollowerLag:         " + lag
                + "\nMaxFollowerLagTimeMs:   " + lagMs
                + "\nCurrentVoters:          "
                + quorum.voters().stream().map(voter -> json(quorum, voter)).toList()
                + "\nCurrentObservers:       []\n";
    }

    private static String json(QuorumInfo quorum, ReplicaState voter) {
        String endpoints = quorum.nodes().get(voter.replicaId()).endpoints().stream()
                .map(endpoint -> "\"" + endpoint + "\"")
                .collect(Collectors.joining(", "));
        return "{\"id\": " + voter.replicaId() + ", \"endpoints\": [" + endpoints + "]}";
    }

    private static String replication(QuorumInfo quorum, LongFunction<String> time) {
        List<ReplicaState> voters = leaderFirst(quorum);
        List<List<String>> rows = new ArrayList<>(List.of(COLUMNS));
        for (ReplicaState voter : voters) {
            rows.add(List.of(
                    Integer.toString(voter.replicaId()),
                    voter.replicaDirectoryId().toString(),
                    Long.toString(voter.logEndOffset()),
                    Long.toString(voters.getFirst().logEndOffset() - voter.logEndOffset()),
                    text(voter.lastFetchTimestamp(), time),
                    text(voter.lastCaughtUpTimestamp(), time),
                    voter.replicaId() == quorum.leaderId() ? "Leader" : "Follower"));
        }
        String format = IntStream.range(0, COLUMNS.size())
                .map(column -> rows.stream()
                        .mapToInt(row -> row.get(column).length())
                        .max()
                        .orElseThrow())
                .mapToObj(width -> "%-" + width + "s\t")
                .collect(Collectors.joining("", "", "\n"));
        return rows.stream()
                .map(row -> String.format(Locale.ROOT, format, row.toArray()))
                .collect(Collectors.joining());
    }

    private static String text(OptionalLong timestampMs, LongFunction<String> time) {
        return timestampMs.isPresent() ? time.apply(timestampMs.getAsLong()) : "-1";
    }

    private static List<ReplicaState> leaderFirst(QuorumInfo quorum) {
        return quorum.voters().stream()
                .sorted(Comparator.comparing(voter -> voter.replicaId() != quorum.leaderId()))
                .toList();
    }
}
