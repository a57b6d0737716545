package io.lograft.cli.group;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ConnectedCommand;
import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.client.TopicDescription;
import io.lograft.client.TopicListing;
import io.lograft.client.group.GroupListing;
import io.lograft.metadata.setting.StreamsChangelogs;
import io.lograft.metadata.setting.TopicSettingTable;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code group release}: lets a Kafka Streams application start that waits because of {@link StreamsChangelogs}. */
@Command(
        name = "release",
        description = {
            "After a failover or a restore: let a Kafka Streams application continue with its state stores as they are.",
            "They may have records that it reads again, so a count can be too high. For exact results, reset it instead."
        },
        footer = {"", "Example:", "  lograft group release word-count"})
final class ReleaseGroupCommand extends ConnectedCommand {
    @Mixin
    private GroupIdOption name;

    private record Released(String group, List<String> changelogs) {}

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        String group = name.id();
        Admin admin = cluster.admin();
        List<String> changelogs = markedChangelogs(admin, group);
        List<String> groups =
                admin.groups().list().stream().map(GroupListing::groupId).toList();
        if (changelogs.isEmpty() && !groups.contains(group)) {
            throw new CliFailure("UNKNOWN_GROUP", "no Kafka Streams application with the id " + group + " waits");
        }
        for (String topic : changelogs) {
            String owner = StreamsChangelogs.applicationOf(topic, groups).orElse(group);
            if (owner.length() > group.length()) {
                throw new CliFailure(
                        "UNSAFE_CHANGE",
                        "that would also release group " + owner + ", because topic " + topic
                                + " may belong to either. Reset that application first, or run: "
                                + StreamsChangelogs.releaseCommand(owner));
            }
        }
        changelogs.forEach(topic ->
                admin.alterTopic(topic, Map.of(), List.of(TopicSettingTable.UNCONFIRMED_CHANGELOG.topicKey())));
        return CliCommandResult.of(
                new Released(group, changelogs),
                changelogs.isEmpty()
                        ? "group " + group + " does not wait"
                        : "released group " + group + ", which continues with " + String.join(", ", changelogs));
    }

    /** Includes the topics whose settings the caller may not see, so that the broker names the missing right. */
    private static List<String> markedChangelogs(Admin admin, String group) {
        return admin.listTopics().stream()
                .map(TopicListing::name)
                .filter(topic -> StreamsChangelogs.mayBelongTo(topic, group))
                .map(admin::describeTopic)
                .filter(topic -> topic.configs().isEmpty() || StreamsChangelogs.isUnconfirmed(topic.configs()))
                .map(TopicDescription::name)
                .toList();
    }
}
