package io.lograft.metadata.command;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The definition of a mirror, which continuously copies topics and group offsets from another cluster. It holds no
 * secrets: those stay in a file on each broker.
 *
 * @param throttleBytesPerSecond the maximum fetch rate of each broker; 0 for no limit
 * @param keepsRecords true if the topics have their own retention, and do not follow the source's log start
 */
public record Mirror(
        String name,
        Source source,
        Selection selection,
        long throttleBytesPerSecond,
        boolean keepsRecords,
        State state) {

    /**
     * The cluster that is copied.
     *
     * @param address {@code HOST:PORT} of Kafka's protocol, several with commas between
     * @param configFile the name of a file in {@code mirror.config.dir}; empty for none
     * @param clusterId the id that it had when the mirror was created
     * @param registryUrl of its schema registry, several with commas between; empty if no schemas are copied
     */
    public record Source(String address, String configFile, String clusterId, String registryUrl) {}

    /** Regular expressions for whole names. An empty list of topics or groups selects all. */
    public record Selection(List<String> topics, List<String> excludedTopics, List<String> groups) {
        public static final Selection ALL = new Selection(List.of(), List.of(), List.of());

        public Selection {
            topics = List.copyOf(topics);
            excludedTopics = List.copyOf(excludedTopics);
            groups = List.copyOf(groups);
        }

        /** Returns this selection with further patterns of topics. To include an excluded pattern only ends its exclusion. */
        public Selection with(List<String> included, List<String> excluded) {
            Set<String> chosen = new LinkedHashSet<>(topics);
            Set<String> leftOut = new LinkedHashSet<>(excludedTopics);
            for (String pattern : included) {
                if (!leftOut.remove(pattern)) {
                    chosen.addAll(topics.isEmpty() ? List.of(MirrorTopicSelector.BY_DEFAULT) : List.of());
                    chosen.add(pattern);
                }
            }
            leftOut.addAll(excluded);
            return new Selection(List.copyOf(chosen), List.copyOf(leftOut), groups);
        }
    }

    /** A mirror has ended once all its topics were promoted or failed over. It then takes no new ones. */
    public enum State {
        RUNNING,
        PAUSED,
        ENDED
    }

    public Mirror withState(State other) {
        return new Mirror(name, source, selection, throttleBytesPerSecond, keepsRecords, other);
    }

    public Mirror with(Selection other) {
        return new Mirror(name, source, other, throttleBytesPerSecond, keepsRecords, state);
    }

    public Mirror throttledTo(long bytesPerSecond) {
        return new Mirror(name, source, selection, bytesPerSecond, keepsRecords, state);
    }

    /** A value that stays equal for as long as this mirror exists and selects the same names. */
    public Mirror identity() {
        return withState(State.RUNNING).throttledTo(0);
    }
}
