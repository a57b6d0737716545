package io.lograft.cli.explain;

import io.lograft.broker.report.ExplainFindingsCollector;
import io.lograft.cli.CliContext;
import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.TopicDescription;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code partition explain}: diagnoses why a partition rejects writes, has no leader, lacks replicas or blocks readers.
 */
@Command(
        name = "explain",
        description = "Explain why a partition refuses records, has no leader, lacks replicas or holds readers back,"
                + " and what to do.",
        footer = {"", "Example:", "  lograft partition explain orders:3"})
public final class ExplainPartitionCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic;

    @Parameters(paramLabel = "PARTITION", description = "Number of the partition.")
    private int number;

    @Override
    public Integer call() {
        CliContext context = CliContext.of(spec);
        TopicPartition requested = CliContext.partition(topic, number);
        try (Lograft cluster = context.connect()) {
            Admin admin = cluster.admin();
            TopicDescription described = admin.describeReplicas(List.of(topic)).get(0);
            TopicDescription.Partition partition = described.partitions().stream()
                    .filter(each -> each.number() == number)
                    .findFirst()
                    .orElseThrow(() -> new LograftException(
                            ErrorCode.UNKNOWN_PARTITION, "no partition " + number + " of topic '" + topic + "'"));
            context.print(ExplainCommandOutput.of(
                    requested.toString(),
                    new ExplainFindingsCollector(admin, context.findingRules())
                            .ofPartitions(described, List.of(partition))
                            .get(number)));
        }
        return 0;
    }
}
