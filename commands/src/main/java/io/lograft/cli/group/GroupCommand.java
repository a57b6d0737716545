package io.lograft.cli.group;

import io.lograft.broker.report.ShareGroupAdminMisuseChecker;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.TextTable;
import io.lograft.cli.explain.ExplainGroupCommand;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.group.GroupListing;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
            ReleaseGroupCommand.class,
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
    static final class ListGroups extends ConnectedCommand {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            List<GroupListing> all = cluster.admin().groups().list();
            List<GroupListing> groups = ShareGroupAdminMisuseChecker.withoutQueues(all);
            Map<String, OptionalLong> lags = cluster.admin()
                    .groups()
                    .lags(groups.stream().map(GroupListing::groupId).toList());
            TextTable table = new TextTable("GROUP", "STATE", "KIND", "MEMBERS", "COORDINATOR", "LAG");
            groups.forEach(group -> table.row(
                    group.groupId(),
                    group.state(),
                    group.kind(),
                    group.memberCount(),
                    group.coordinator(),
                    DescribeGroupCommand.number(lags.get(group.groupId()))));
            return CliCommandResult.of(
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
    static final class Delete extends ConnectedCommand {
        @Mixin
        private GroupIdOption name;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            String group = name.id();
            try {
                cluster.admin().groups().delete(group);
            } catch (LograftException refused) {
                throw refused.code() == ErrorCode.INCONSISTENT_GROUP_PROTOCOL
                        ? ShareGroupAdminMisuseChecker.refusal(group, "delete")
                        : refused;
            }
            return CliCommandResult.of(new CliCommandResult.Deleted(Optional.of(group)), "deleted group " + group);
        }
    }
}
