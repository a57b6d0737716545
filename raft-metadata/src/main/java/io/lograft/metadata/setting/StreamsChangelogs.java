package io.lograft.metadata.setting;

import io.lograft.model.Amount;
import io.lograft.model.ShellCommand;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The rules by which a Kafka Streams application waits for its operator after a failover or a cluster's restore.
 *
 * <p>Each partition comes back as far as it was copied, so a state store need not match the application's offsets. Its
 * local files may be newer still, which no broker can see. So every changelog gets
 * {@link TopicSettingTable#UNCONFIRMED_CHANGELOG}. The mark is on the topic, because the group may not have come back, and
 * because a reset of the application deletes the topic and so ends the wait.
 */
public final class StreamsChangelogs {
    /** The name of the assignor with which Kafka Streams joins its group. */
    public static final String ASSIGNOR = "stream";

    private static final Pattern NAME = Pattern.compile(".+-.+-changelog");

    private StreamsChangelogs() {}

    /** Returns true for a name of the form {@code APPLICATION-STORE-changelog}. */
    public static boolean isChangelog(String topic) {
        return NAME.matcher(topic).matches();
    }

    /** Returns true if the topic may be a changelog of this application. Both parts of the name may have hyphens. */
    public static boolean mayBelongTo(String topic, String application) {
        return topic.startsWith(application + "-") && isChangelog("a" + topic.substring(application.length()));
    }

    /** Returns the longest of the groups' ids that the changelog may belong to. */
    public static Optional<String> applicationOf(String topic, Collection<String> groups) {
        return groups.stream().filter(group -> mayBelongTo(topic, group)).max(Comparator.comparingInt(String::length));
    }

    /** Returns true if the topic with these settings makes its application wait. */
    public static boolean isUnconfirmed(Map<String, String> configs) {
        return TopicSettingTable.UNCONFIRMED_CHANGELOG.ofTopic(configs).orElse(false);
    }

    /** Returns the topic's settings, with the mark if it is a changelog. */
    public static SortedMap<String, String> marked(String topic, Map<String, String> configs) {
        SortedMap<String, String> marked = new TreeMap<>(configs);
        if (isChangelog(topic)) {
            marked.put(TopicSettingTable.UNCONFIRMED_CHANGELOG.topicKey(), "true");
        }
        return marked;
    }

    /** Returns one note for each application of these changelogs, and one for those whose group is not known. */
    public static List<String> notes(Collection<String> changelogs, Collection<String> groups) {
        Map<String, List<String>> byApplication = changelogs.stream()
                .sorted()
                .collect(Collectors.groupingBy(
                        topic -> applicationOf(topic, groups).orElse("APPLICATION-ID"),
                        TreeMap::new,
                        Collectors.toList()));
        return byApplication.entrySet().stream()
                .map(one -> "a Kafka Streams application " + reason(one.getValue())
                        + ". For exact results, reset the application. To continue with these stores, run: "
                        + releaseCommand(one.getKey()))
                .toList();
    }

    /** Returns the words that follow an application's name, and say why it waits. */
    public static String reason(List<String> changelogs) {
        return "waits for you, because after a failover or a restore, its state stores may be ahead of its input or"
                + " behind it (" + Amount.some(changelogs) + ")";
    }

    public static String releaseCommand(String application) {
        return ShellCommand.lograft("group release").argument(application).toString();
    }
}
