package io.lograft.cli.queue;

import io.lograft.broker.report.Finding;
import io.lograft.broker.report.queue.QueueFindingsCollector;
import io.lograft.broker.report.queue.QueueJson;
import io.lograft.broker.report.queue.UnfinishedQueueRecord;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.explain.ExplainCommandOutput;
import io.lograft.client.Lograft;
import io.lograft.client.queue.QueueDescription;
import java.util.List;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;

/**
 * {@code queue explain}: shows why a queue's records are unfinished, which workers hold them, and when their next
 * attempt is.
 */
@Command(
        name = "explain",
        description = "Explain why records of a queue are not finished: which keys are stuck, who holds them, and when"
                + " their next attempt is.",
        footer = {"", "Examples:", "  lograft queue explain billing", "  lograft queue explain billing --key customer-7"
        })
final class ExplainQueueCommand extends QueueSubcommand {
    @ArgGroup
    private QueueKeyFilterOption key;

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        QueueDescription explained =
                key == null ? cluster.queues().explain(queue) : cluster.queues().explain(queue, key.bytes());
        long nowMs = System.currentTimeMillis();
        List<Finding> findings =
                new QueueFindingsCollector(cluster.admin(), context.findingRules()).of(explained, nowMs);
        List<UnfinishedQueueRecord> holdups = UnfinishedQueueRecord.worst(explained);
        String subject = "queue " + queue;
        record Explained(String subject, List<Finding.Advice> findings, List<QueueJson.HeldRecord> holdups) {}
        Explained json = new Explained(
                subject,
                Finding.json(findings),
                holdups.stream().map(QueueJson::heldRecord).toList());
        return CliCommandResult.of(json, out -> {
            ExplainCommandOutput.of(subject, findings).text().accept(out);
            if (!holdups.isEmpty()) {
                out.print(QueueTextTableFormatter.blockedRecords(holdups, nowMs));
            } else if (key != null) {
                // A leader reads its log only as far as workers ask for records.
                out.println("no record with that key is unfinished, among those that the queue has read so far");
            }
        });
    }
}
