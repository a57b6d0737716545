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
import io.lograft.model.ConcurrentCalls;
import io.lograft.model.ShellCommand;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code group release}: lets a Kafka Streams application start that waits because of {@link StreamsChangelogs}. */
@Command(
        name = "release",
        description = {
            "After a failover or a restore: let a Kafka Streams application continue with the stores in its changelogs.",
            "Stop it, and delete its state directories first. The stores may have records that it reads again, so a count can be too high.",
            "For exact results, reset it instead, also after you have stopped it and deleted those directories."
        },
        footer = {"", "Example:", "  lograft group release word-count"})
final class ReleaseGroupCommand extends ConnectedCommand {
    @Mixin
    private GroupIdOption name;

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "Only this changelog; may be repeated. Needed if a name also fits another application.")
    private List<String> topics = List.of();

    private record Released(String group, List<String> changelogs, List<String> waitsFor) {}

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        String group = name.id();
        for (String topic : topics) {
            if (!StreamsChangelogs.mayBelongTo(topic, group)) {
                throw wrongUsage("--topic is " + topic + ", but must have the form " + group + "-STORE-changelog");
            }
        }
        Admin admin = cluster.admin();
        List<String> marked = markedChangelogs(admin, group);
        List<String> released = topics.isEmpty() ? allOf(context, admin, group, marked) : topics;
        released.forEach(topic ->
                admin.alterTopic(topic, Map.of(), List.of(TopicSettingTable.UNCONFIRMED_CHANGELOG.topicKey())));
        List<String> left =
                marked.stream().filter(topic -> !released.contains(topic)).toList();
        return CliCommandResult.of(new Released(group, released, left), text(group, released, left));
    }

    /** Returns the marked changelogs, unless one of them may be that of another application. */
    private static List<String> allOf(CliContext context, Admin admin, String group, List<String> marked) {
        List<String> groups =
                admin.groups().list().stream().map(GroupListing::groupId).toList();
        if (marked.isEmpty() && !groups.contains(group)) {
            throw new CliFailure(
                    "UNKNOWN_GROUP",
                    "no Kafka Streams application with the id " + group + " waits for a topic that you may see");
        }
        List<String> ambiguous = marked.stream()
                .filter(topic -> StreamsChangelogs.isAmbiguous(topic, group, groups))
                .toList();
        if (!ambiguous.isEmpty()) {
            ShellCommand byName = ShellCommand.lograft("group release").argument(group);
            for (String topic : marked) {
                byName = byName.option("--topic", topic);
            }
            throw new CliFailure(
                    "UNSAFE_CHANGE",
                    "that may also release another application, because its id may begin these names too: "
                            + String.join(", ", ambiguous)
                            + ". Leave out the changelogs of other applications, and run: "
                            + context.againstThisCluster(byName));
        }
        return marked;
    }

    private static String text(String group, List<String> released, List<String> left) {
        if (!left.isEmpty()) {
            return "released " + String.join(", ", released) + ", but group " + group + " still waits for "
                    + String.join(", ", left) + ". Reset or release the applications that these belong to";
        }
        return released.isEmpty()
                ? "group " + group + " does not wait for a topic that you may see"
                : "released group " + group + ", which continues with " + String.join(", ", released);
    }

    /** Includes the topics whose settings the caller may not see, so that the broker names the missing right. */
    private static List<String> markedChangelogs(Admin admin, String group) {
        List<String> candidates = admin.listTopics().stream()
                .map(TopicListing::name)
                .filter(topic -> StreamsChangelogs.mayBelongTo(topic, group))
                .toList();
        return ConcurrentCalls.map(candidates, admin::describeTopic).stream()
                .filter(topic -> topic.configs().isEmpty() || StreamsChangelogs.isUnconfirmed(topic.configs()))
                .map(TopicDescription::name)
                .toList();
    }
}
