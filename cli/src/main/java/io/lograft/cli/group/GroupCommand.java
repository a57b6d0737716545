package io.lograft.cli.group;

import io.lograft.broker.report.QueueGroups;
import io.lograft.cli.CliContext;
import io.lograft.cli.ClusterVerb;
import io.lograft.cli.Result;
import io.lograft.cli.Table;
import io.lograft.cli.explain.ExplainGroupCommand;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.group.GroupListing;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code group …}: the CLI commands that list, describe, reset, explain and delete consumer groups. */
@Command(
        name = "group",
        description = "List, describe, reset and delete consumer groups.",
        subcommands = {
            GroupCommand.ListGroups.class,
            DescribeGroupCommand.class,
            ResetOffsetsCommand.class,
            GroupCommand.Delete.class,
            ExplainGroupCommand.class
        })
public final class GroupCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        throw new ParameterException(spec.commandLine(), "a verb is missing");
    }

    /** {@code group list}. */
    @Command(
            name = "list",
            description = "List all consumer groups.",
            footer = {"", "Example:", "  lograft group list"})
    static final class ListGroups extends ClusterVerb {
        @Override
        protected Result run(CliContext context, Lograft cluster) {
            List<GroupListing> all = cluster.admin().groups().list();
            List<GroupListing> groups = QueueGroups.withoutQueues(all);
            Map<String, OptionalLong> lags = cluster.admin()
                    .groups()
                    .lags(groups.stream().map(GroupListing::groupId).toList());
            Table table = new Table("GROUP", "STATE", "KIND", "MEMBERS", "COORDINATOR", "LAG");
            groups.forEach(group -> table.row(
                    group.groupId(),
                    group.state(),
                    group.kind(),
                    group.memberCount(),
                    group.coordinator(),
                    DescribeGroupCommand.number(lags.get(group.groupId()))));
            return Result.of(
                    groups.stream()
                            .map(group -> GroupJson.Listed.of(group, lags.get(group.groupId())))
                            .toList(),
                    out -> {
                        out.print(table);
                        if (all.size() > groups.size()) {
                            context.err()
                                    .println("note: lograft queue list shows "
                                            + Amount.of(all.size() - groups.size(), "queue"));
                        }
                    });
        }
    }

    /** {@code group delete}. */
    @Command(
            name = "delete",
            description = "Delete a group without members, with its offsets.",
            footer = {"", "Example:", "  lograft group delete billing"})
    static final class Delete extends ClusterVerb {
        @Mixin
        private GroupName name;

        @Override
        protected Result run(CliContext context, Lograft cluster) {
            String group = name.id();
            try {
                cluster.admin().groups().delete(group);
            } catch (LograftException refused) {
                throw refused.code() == ErrorCode.INCONSISTENT_GROUP_PROTOCOL
                        ? QueueGroups.refusal(group, "delete")
                        : refused;
            }
            return Result.of(new Result.Deleted(group), "deleted group " + group);
        }
    }
}
