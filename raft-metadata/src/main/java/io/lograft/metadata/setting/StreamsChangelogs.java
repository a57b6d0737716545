package io.lograft.metadata.setting;

import io.lograft.model.Amount;
import io.lograft.model.ShellCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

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

    /** Follows the id if the store's name has no hyphen, or if Kafka Streams has generated it. */
    private static final Pattern UNAMBIGUOUS_STORE =
            Pattern.compile("-([^-]+|(KSTREAM|KTABLE|COGROUPKSTREAM)-[A-Z-]+[0-9]{10}(-store)?)-changelog");

    private StreamsChangelogs() {}

    /** Returns true for a name of the form {@code APPLICATION-STORE-changelog}. */
    public static boolean isChangelog(String topic) {
        return NAME.matcher(topic).matches();
    }

    /** Returns true if the topic may be a changelog of this application. Both parts of the name may have hyphens. */
    public static boolean mayBelongTo(String topic, String application) {
        return topic.startsWith(application + "-") && isChangelog("a" + topic.substring(application.length()));
    }

    /**
     * Returns true if a changelog that may belong to this application may also belong to another one. That is one of the
     * groups, or an application with a longer id whose group has not come back.
     */
    public static boolean isAmbiguous(String topic, String application, Collection<String> groups) {
        return !UNAMBIGUOUS_STORE.matcher(topic.substring(application.length())).matches()
                || groups.stream().anyMatch(group -> !group.equals(application) && mayBelongTo(topic, group));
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

    /** Returns one note for each group that these changelogs may belong to, and one for those that fit no group. */
    public static List<String> notes(Collection<String> changelogs, Collection<String> groups) {
        SortedMap<String, List<String>> byApplication = new TreeMap<>();
        for (String topic : changelogs.stream().sorted().toList()) {
            List<String> applications =
                    groups.stream().filter(group -> mayBelongTo(topic, group)).toList();
            for (String application : applications.isEmpty() ? List.of("APPLICATION-ID") : applications) {
                byApplication
                        .computeIfAbsent(application, _ -> new ArrayList<>())
                        .add(topic);
            }
        }
        return byApplication.entrySet().stream()
                .map(one -> "a Kafka Streams application " + reason(one.getValue()) + "; " + cure(one.getKey()))
                .toList();
    }

    /** Returns the words that follow an application's name, and say why it waits. */
    public static String reason(List<String> changelogs) {
        return "waits for you, because after a failover or a restore, its state stores may be ahead of its input or"
                + " behind it (" + Amount.some(changelogs) + ")";
    }

    /** Returns the steps that end the wait. An application that still runs would continue with its local stores. */
    public static String cure(String application) {
        return "stop it, and delete its state directories. Then reset it for exact results, or continue with the stores"
                + " in its changelogs: " + ShellCommand.lograft("group release").argument(application);
    }
}
