package io.lograft.cli.cluster;

import io.lograft.broker.report.ClusterFindings;
import io.lograft.broker.report.ClusterFindingsCollector;
import io.lograft.broker.report.ClusterHealthDescriber;
import io.lograft.broker.report.ClusterJson;
import io.lograft.broker.report.Finding;
import io.lograft.broker.report.Json;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.ParentOnlyCommand;
import io.lograft.cli.TextTable;
import io.lograft.cli.broker.RestoreFilesCommand;
import io.lograft.cli.diagnostics.TopCommand;
import io.lograft.cli.probe.ProbeOptions;
import io.lograft.cli.probe.ProbeReport;
import io.lograft.cli.reassign.BalanceCommand;
import io.lograft.cli.reassign.RebalanceCommand;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Lograft;
import io.lograft.client.QuorumDescription;
import io.lograft.model.Amount;
import io.lograft.model.Problem;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code cluster …}: the CLI commands that describe, monitor, rebalance and restore the cluster. */
@Command(
        name = "cluster",
        description = "Describe the cluster, its health, events and load, even out that load, and restore it.",
        subcommands = {
            ClusterCommand.Describe.class,
            ClusterCommand.Health.class,
            EventsCommand.class,
            TopCommand.class,
            BalanceCommand.class,
            RebalanceCommand.class,
            RestoreFilesCommand.class
        })
public final class ClusterCommand extends ParentOnlyCommand {

    /** {@code cluster describe}. */
    @Command(
            name = "describe",
            description = "Show brokers, controller, metadata version and the state of partitions.",
            footer = {"", "Example:", "  lograft cluster describe"})
    static final class Describe extends ConnectedCommand {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            ClusterDescription description = cluster.admin().describeCluster();
            return CliCommandResult.of(json(description), out -> {
                out.println("cluster " + description.clusterId() + ", metadata version " + description.metadataVersion()
                        + ", metadata index " + description.metadataIndex());
                out.println("controller " + name(description.controllerId()) + ", voters "
                        + TextTable.numbers(description.voters()));
                out.println(Amount.of(description.topicCount(), "topic") + ", "
                        + Amount.of(description.partitionCount(), "partition") + ": "
                        + description.underReplicatedPartitions() + " under-replicated, "
                        + description.offlinePartitions() + " offline, "
                        + description.belowMinimumPartitions() + " below their minimum");
                out.print(BrokerCommand.table(description));
                BrokerCommand.noteEmptyBrokers(context, description);
            });
        }
    }

    /** {@code cluster health}. */
    @Command(
            name = "health",
            description = "Exit with status 0 if the cluster is healthy, else 1.",
            footer = {"", "Example:", "  lograft cluster health -b host1:7400"})
    static final class Health extends ConnectedCommand {
        private record HealthResult(
                boolean healthy,
                List<String> troubles,
                @Json.Flat Described cluster,
                List<Integer> silentVoters,
                @Json.Flat ClusterDescription.Gaps gaps,
                List<WrongClock> wrongClocks,
                Map<Problem, Instant> sinceMs,
                List<String> notes,
                List<Finding.Described> findings,
                @Json.IfPresent Optional<ProbeReport> probe) {}

        private record WrongClock(int brokerId, Duration aheadMs) {}

        @Mixin
        private ProbeOptions probeOptions;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) throws InterruptedException, IOException {
            Optional<ProbeReport> probe = probeOptions.run(context, cluster);
            List<String> probeTroubles = probe.map(ProbeReport::troubles).orElse(List.of());
            ClusterFindings findings =
                    new ClusterFindingsCollector(cluster.admin(), context.findingRules()).ofClusterWithNotes();
            ClusterDescription description = findings.health().cluster();
            Optional<QuorumDescription> quorum = findings.health().quorum();
            List<String> troubles =
                    concat(findings.problems().stream().map(Finding::sentence).toList(), probeTroubles);
            List<String> notes = findings.notes().stream()
                    .filter(note -> note.kind() != Problem.SECURITY
                            || context.security().isPresent())
                    .map(Finding::sentence)
                    .toList();
            HealthResult json = new HealthResult(
                    troubles.isEmpty(),
                    troubles,
                    json(description),
                    quorum.map(ClusterHealthDescriber::silentVoters).orElse(List.of()),
                    description.gaps(),
                    quorum.map(Health::clocks).orElse(List.of()),
                    findings.since(),
                    notes,
                    findings.problems().stream().map(Finding::described).toList(),
                    probe);
            return CliCommandResult.of(json, out -> {
                        probe.ifPresent(matrix -> matrix.print(out));
                        if (troubles.isEmpty()) {
                            out.println("healthy: "
                                    + Amount.of(description.brokers().size(), "broker") + ", "
                                    + Amount.of(description.partitionCount(), "partition"));
                        }
                        notes.forEach(note -> out.println("note: " + note));
                    })
                    .then(() -> {
                        if (!troubles.isEmpty()) {
                            throw new CliFailure(
                                    "NOT_HEALTHY", String.join("; ", concat(findings.sentences(), probeTroubles)));
                        }
                    });
        }

        private static List<String> concat(List<String> first, List<String> second) {
            return Stream.concat(first.stream(), second.stream()).toList();
        }

        private static List<WrongClock> clocks(QuorumDescription quorum) {
            return quorum.wrongClocks().stream()
                    .map(clock -> new WrongClock(clock.brokerId(), clock.ahead()))
                    .toList();
        }
    }

    private record Described(
            String clusterId,
            int answeredBy,
            int controllerId,
            int metadataVersion,
            long metadataIndex,
            List<Integer> voters,
            int topicCount,
            int partitionCount,
            int underReplicatedPartitions,
            int offlinePartitions,
            int belowMinimumPartitions,
            ClusterDescription.Examples examples,
            List<ClusterJson.Broker> brokers) {}

    private static Described json(ClusterDescription cluster) {
        return new Described(
                cluster.clusterId(),
                cluster.answeredBy(),
                cluster.controllerId(),
                cluster.metadataVersion(),
                cluster.metadataIndex(),
                cluster.voters(),
                cluster.topicCount(),
                cluster.partitionCount(),
                cluster.underReplicatedPartitions(),
                cluster.offlinePartitions(),
                cluster.belowMinimumPartitions(),
                cluster.examples(),
                cluster.brokers().stream().map(ClusterJson::broker).toList());
    }

    private static String name(int controllerId) {
        return controllerId < 0 ? "none" : Integer.toString(controllerId);
    }
}
