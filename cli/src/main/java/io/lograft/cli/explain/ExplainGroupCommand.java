package io.lograft.cli.explain;

import io.lograft.cli.CliContext;
import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.group.GroupDescription;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code group explain}. */
@Command(
        name = "explain",
        description = "Explain why a group makes no progress, and what to do. The command compares two samples"
                + " of the group's state.",
        footer = {"", "Example:", "  lograft group explain billing"})
public final class ExplainGroupCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "GROUP", description = "Id of the group.")
    private String group;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Time between the two samples; choose more than the members' commit interval."
                    + " Default: ${DEFAULT-VALUE}.")
    private int seconds;

    @Override
    public Integer call() throws InterruptedException {
        CliContext context = CliContext.of(spec);
        Duration passed = Duration.ofSeconds(Math.max(0, seconds));
        try (Lograft cluster = context.connect()) {
            Admin admin = cluster.admin();
            GroupDescription before = describe(admin);
            Thread.sleep(passed.toMillis());
            GroupDescription now = admin.groups().describe(group);
            List<Finding> findings = new ArrayList<>(new TransactionInquiry(admin).aboutGroup(now, passed));
            findings.addAll(GroupFindings.of(before, now, passed, starts(admin, now)));
            Finding.print(context, "group " + group, findings);
        }
        return 0;
    }

    /**
     * The coordinator that let the offsets expire says so behind the name of the group. Otherwise the cause is open.
     */
    private GroupDescription describe(Admin admin) {
        try {
            return admin.groups().describe(group);
        } catch (LograftException failed) {
            if (failed.code() != ErrorCode.UNKNOWN_GROUP) {
                throw failed;
            }
            String causes = failed.reason().endsWith("'" + group + "'")
                    ? ": it never committed, was deleted, or its offsets expired" + " (offsets.retention.minutes)"
                    : "";
            throw new LograftException(
                    failed.code(),
                    failed.reason() + causes + "; lograft group reset-offsets sets where it begins",
                    failed);
        }
    }

    /** Only of partitions whose leaders answer: the others have a finding of their own. */
    private static Map<TopicPartition, Long> starts(Admin admin, GroupDescription group) {
        List<TopicPartition> led = group.partitions().stream()
                .filter(partition -> partition.logEnd().isPresent())
                .map(GroupDescription.Partition::topicPartition)
                .toList();
        return led.isEmpty() ? new HashMap<>() : admin.beginningOffsets(led);
    }
}
