package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The metadata of a mirror's source cluster: its id, live brokers, topics and partition leaders.
 *
 * @param brokers the ids of the live brokers; never empty
 * @param refusals why the source refused to describe each topic; topics that do not exist there are left out
 */
public record SourceClusterMetadata(
        String clusterId, List<Integer> brokers, SortedMap<String, Topic> topics, Map<String, String> refusals) {

    /** A topic, with the leader of partition n at index n. */
    public record Topic(String name, TopicId id, boolean isInternal, List<Leader> leaders) {}

    /** Both are -1 if they are not known. */
    public record Leader(int broker, int epoch) {
        public static final Leader NONE = new Leader(-1, -1);
    }

    public int anyBroker() {
        return brokers.getFirst();
    }

    /**
     * Returns the partition's leader in the source cluster, or empty if the partition is unknown or has no live leader.
     */
    public Optional<Leader> leader(TopicPartition partition) {
        return Optional.ofNullable(topics.get(partition.topic()))
                .filter(topic -> partition.partition() < topic.leaders().size())
                .map(topic -> topic.leaders().get(partition.partition()))
                .filter(leader -> brokers.contains(leader.broker()));
    }

    /** Returns true if the source neither has the topic nor refuses to describe it. It hides some topics in this way too. */
    public boolean lacks(String topic) {
        return !topics.containsKey(topic) && !refusals.containsKey(topic);
    }

    /** What an operator can do about a mirrored topic that the source {@link #lacks}. */
    public static String cureOfDeletion(String mirror, String topic) {
        return "if the source still has it, allow the mirror's user to read it there. Otherwise delete the copy with"
                + " \"" + ShellCommand.lograft("topic delete").argument(topic) + "\", or keep it with \""
                + ShellCommand.lograft("mirror failover").argument(mirror).option("--topic=", topic) + "\"";
    }

    /** Why {@link #leader} is empty. */
    public String absence(TopicPartition partition) {
        return topics.containsKey(partition.topic())
                ? partition + " has no leader at the source"
                : refusals.getOrDefault(
                        partition.topic(), "topic " + partition.topic() + " no longer exists at the source");
    }

    /** Returns an error message if a different cluster responds at the source's address. */
    public Optional<String> replacement(Mirror mirror) {
        Mirror.Source source = mirror.source();
        return clusterId.equals(source.clusterId())
                ? Optional.empty()
                : Optional.of("the source was replaced: " + source.address() + " belongs to the cluster "
                        + TopicNameAndConfigValidator.abbreviate(clusterId) + " now, not to " + source.clusterId());
    }

    /** This view. Throws {@link RequestFailedException} if it is of another cluster than the mirror's source. */
    public SourceClusterMetadata checkedFor(Mirror mirror) {
        replacement(mirror).ifPresent(reason -> {
            throw MirrorFailures.ofSource(reason);
        });
        return this;
    }

    /** Returns true if the ids are equal or one is missing, as with an old source that has no topic ids. */
    static boolean mayBeSame(TopicId one, TopicId other) {
        return one.equals(other) || List.of(one, other).contains(TopicLink.Origin.NO_ID);
    }

    /** Returns an error message if the cluster, or the topic in it, is not the one that has been copied. */
    public Optional<String> replacement(Mirror mirror, TopicLink link, String topic) {
        TopicId copied = link.origin().topicId();
        return replacement(mirror)
                .or(() -> Optional.ofNullable(topics.get(topic))
                        .map(Topic::id)
                        .filter(id -> !mayBeSame(id, copied))
                        .map(id -> "topic " + topic + " was deleted and recreated at the source"));
    }
}
