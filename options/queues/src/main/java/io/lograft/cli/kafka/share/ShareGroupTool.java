package io.lograft.cli.kafka.share;

import static io.lograft.cli.kafka.KafkaToolClients.await;

import io.lograft.cli.kafka.KafkaToolCommandLine;
import io.lograft.cli.kafka.KafkaToolItems;
import io.lograft.cli.kafka.KafkaToolLookups;
import io.lograft.cli.kafka.KafkaToolOptionParser;
import io.lograft.cli.kafka.KafkaToolUsageException;
import io.lograft.cli.kafka.OffsetResetCsv;
import io.lograft.cli.kafka.TranslatedKafkaCommand;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Implements {@code kafka-share-groups.sh} with Kafka's admin client. */
public final class ShareGroupTool {
    private static final KafkaToolOptionParser SYNTAX = new KafkaToolOptionParser("kafka-share-groups.sh")
            .flags("list", "describe", "delete", "reset-offsets", "delete-offsets")
            .flags("all-groups", "members", "offsets", "verbose", "all-topics", "dry-run", "execute", "export")
            .flags("to-earliest", "to-latest", "to-current")
            .optionalValues("state")
            .values("group", "topic", "to-offset", "to-datetime", "from-file")
            .ignored("commands end by themselves if no broker answers", "timeout");

    /** The work for one group. */
    private interface GroupAction {
        void run(Admin admin, String group, PrintStream out, PrintStream err);
    }

    private ShareGroupTool() {}

    public static TranslatedKafkaCommand groups(List<String> arguments, KafkaToolLookups lookups) {
        KafkaToolCommandLine line = SYNTAX.parse(arguments, lookups);
        return TranslatedKafkaCommand.by(
                line,
                switch (line.action("list", "describe", "delete", "reset-offsets", "delete-offsets")) {
                    case "list" -> list(line);
                    case "describe" -> each(line, describe(line));
                    case "delete" -> each(line, delete(line));
                    case "delete-offsets" -> deleteOffsets(line);
                    default -> each(line, reset(line, lookups));
                });
    }

    private static TranslatedKafkaCommand.Work list(KafkaToolCommandLine line) {
        line.allowOnly("list", "state", "all-groups", "verbose");
        List<String> states = List.copyOf(line.choices("state", "Stable", "Dead", "Empty"));
        return (clients, out) ->
                out.print(ShareGroupsToolFormatter.listed(listed(clients.admin()), line.has("state"), states));
    }

    private static List<GroupListing> listed(Admin admin) {
        return await(admin.listGroups(ListGroupsOptions.forShareGroups()).all()).stream()
                .sorted(Comparator.comparing(GroupListing::groupId))
                .toList();
    }

    /**
     * Runs the action for every selected group, even if some fail. It throws the first failure at the end, and prints
     * the others as notes.
     */
    private static TranslatedKafkaCommand.Work each(KafkaToolCommandLine line, GroupAction work) {
        boolean isOfAll = line.action("group", "all-groups").equals("all-groups");
        return (clients, out) -> {
            List<String> groups = isOfAll
                    ? listed(clients.admin()).stream()
                            .map(GroupListing::groupId)
                            .toList()
                    : line.all("group").stream().distinct().toList();
            List<Optional<KafkaException>> failures =
                    KafkaToolItems.run(groups, out, clients.err(), (group, stdout, stderr) -> {
                        try {
                            work.run(clients.admin(), group, stdout, stderr);
                            return Optional.empty();
                        } catch (KafkaException failure) {
                            if (groups.size() > 1) {
                                stderr.println("note: share group '" + group + "': " + failure.getMessage());
                            }
                            return Optional.of(failure);
                        }
                    });
            failures.stream().flatMap(Optional::stream).findFirst().ifPresent(first -> {
                throw first;
            });
        };
    }

    private static GroupAction describe(KafkaToolCommandLine line) {
        line.allowOnly("describe", "group", "all-groups", "state", "members", "offsets", "verbose");
        line.atMostOne("state", "members", "offsets");
        if (!line.all("state").isEmpty()) {
            throw new KafkaToolUsageException("--state takes a value only with --list");
        }
        ShareGroupsToolFormatter shapes = new ShareGroupsToolFormatter(line.has("verbose"));
        return (admin, group, out, err) -> {
            ShareGroupDescription described = described(admin, group);
            if (described.members().isEmpty()) {
                err.println();
                err.println("Share group '" + group + "' has no active members.");
            }
            if (line.has("state")) {
                out.print(shapes.state(described));
            } else if (line.has("members")) {
                out.print(shapes.members(described));
            } else {
                out.print(shapes.offsets(group, offsets(admin, group)));
            }
        };
    }

    private static ShareGroupDescription described(Admin admin, String group) {
        return await(admin.describeShareGroups(List.of(group)).describedGroups().get(group));
    }

    /** Returns a share group's offsets. The value is null for a partition on which the group has not started. */
    static Map<TopicPartition, SharePartitionOffsetInfo> offsets(Admin admin, String group) {
        return await(admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group));
    }

    /** Kafka's request deletes a consumer group too, so the kind is checked first. */
    private static GroupAction delete(KafkaToolCommandLine line) {
        line.allowOnly("delete", "group", "all-groups", "execute");
        return (admin, group, out, err) -> {
            described(admin, group);
            await(admin.deleteShareGroups(List.of(group)).all());
            out.println("Deletion of requested share groups ('" + group + "') was successful.");
        };
    }

    private static TranslatedKafkaCommand.Work deleteOffsets(KafkaToolCommandLine line) {
        line.allowOnly("delete-offsets", "group", "topic", "execute");
        String group = line.required("group");
        Set<String> topics = new TreeSet<>(line.all("topic"));
        if (topics.isEmpty() || topics.stream().anyMatch(topic -> topic.contains(":"))) {
            throw new KafkaToolUsageException("--delete-offsets needs --topic, and takes only whole topics");
        }
        return (clients, out) -> {
            var result = clients.admin().deleteShareGroupOffsets(group, topics);
            Map<String, String> statuses = new TreeMap<>();
            List<KafkaException> refusals = new ArrayList<>();
            for (String topic : topics) {
                try {
                    await(result.topicResult(topic));
                    statuses.put(topic, "Successful");
                } catch (KafkaException refusal) {
                    refusals.add(refusal);
                    statuses.put(topic, "Error: " + refusal.getMessage());
                }
            }
            out.print(ShareGroupsToolFormatter.deleted(statuses));
            if (!refusals.isEmpty()) {
                throw refusals.getFirst();
            }
        };
    }

    private static GroupAction reset(KafkaToolCommandLine line, KafkaToolLookups lookups) {
        ShareGroupResetPlanner reset = ShareGroupResetPlanner.of(line, lookups);
        line.ignoreWith("dry-run", "execute");
        if (!line.has("execute") && !line.has("dry-run") && !line.has("export")) {
            line.notes().add("nothing is changed without --execute");
        }
        return (admin, group, out, err) -> {
            Map<TopicPartition, Long> offsets = reset.offsets(admin, group);
            if (line.has("execute") && !offsets.isEmpty()) {
                await(admin.alterShareGroupOffsets(group, offsets).all());
            }
            if (line.has("export")) {
                String prefix = line.all("group").size() == 1 ? "" : OffsetResetCsv.quoted(group) + ",";
                OffsetResetCsv.print(out, ShareGroupsToolFormatter.exported(prefix, offsets));
            } else {
                out.print(ShareGroupsToolFormatter.moved(group, offsets));
            }
        };
    }
}
