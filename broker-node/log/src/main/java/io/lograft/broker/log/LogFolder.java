package io.lograft.broker.log;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.io.DirectoryNameTruncator;
import io.lograft.broker.log.io.FileStore;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The name of a folder that holds a log. A log changes its state by a rename of its folder, which needs no free space.
 *
 * <pre>
 * orders-3                      IN_USE
 * orders-3.TOPICID-future       COPY
 * orders-3.TOPICID[.N]-damaged  DAMAGED
 * orders-3.TOPICID[.N]-removed  REMOVED
 * orders-3.TOPICID.N-kept       KEPT
 * orders-3.TOPICID.S-unclaimed  UNCLAIMED, since the second S after 1970
 * </pre>
 *
 * @param partition its topic's name is shortened if the folder's name would be too long
 * @param topic the topic id in the name; empty for a log in use
 */
public record LogFolder(String name, State state, TopicPartition partition, Optional<TopicId> topic) {

    private static final Pattern NAME = Pattern.compile(
            "([^\\r\\n]+)-(0|[1-9]\\d{0,8})(?:\\.([0-9a-f]{32})(?:\\.(\\d{1,15}))?(-future|-damaged|-removed|-kept|-unclaimed))?");

    /** What a log directory keeps a log for. */
    public enum State {
        /** A replica runs on it, or is expected to. */
        IN_USE(""),
        /** A move from another log directory has completed it. It is the replica once the metadata names this directory. */
        COPY("-future"),
        /** An empty log has replaced it, and is refilled from the leader. */
        DAMAGED("-damaged"),
        /** The metadata no longer assigns the replica to this directory. */
        REMOVED("-removed"),
        /** An unclean election or a repair has given up its records. Only an operator deletes it. */
        KEPT("-kept"),
        /** The metadata lacks the replica, but the broker has not seen its removal. It is deleted after a delay. */
        UNCLAIMED("-unclaimed");

        private final String suffix;

        State(String suffix) {
            this.suffix = suffix;
        }

        public String suffix() {
            return suffix;
        }

        /** Returns true if no replica will run on the log again, so that it only serves repairs and rescues. */
        public boolean isSetAside() {
            return this != IN_USE && this != COPY;
        }

        /** Returns true if the broker deletes the log once no replica needs its records. */
        public boolean awaitsReview() {
            return this == DAMAGED || this == REMOVED;
        }

        private static State withSuffix(String suffix) {
            return Stream.of(values())
                    .filter(state -> state.suffix.equals(suffix))
                    .findFirst()
                    .orElse(IN_USE);
        }
    }

    /** Returns the folder of a log in use. */
    public static LogFolder inUse(TopicPartition partition) {
        return new LogFolder(partition.toString(), State.IN_USE, partition, Optional.empty());
    }

    /** Returns the folder of a move's complete copy. */
    public static LogFolder ofCopy(TopicPartition partition, TopicId topic) {
        return of(partition, topic, State.COPY, 0);
    }

    private static LogFolder of(TopicPartition partition, TopicId topic, State state, long number) {
        String rest = "-" + partition.partition() + "." + topic + (number == 0 ? "" : "." + number) + state.suffix;
        return parse(DirectoryNameTruncator.of(partition.topic(), rest)).orElseThrow();
    }

    /** Returns empty for any other name, such as that of a folder that is being created, copied or deleted. */
    public static Optional<LogFolder> parse(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        return Optional.of(new LogFolder(
                name,
                State.withSuffix(parts.group(5)),
                new TopicPartition(parts.group(1), Integer.parseInt(parts.group(2))),
                Optional.ofNullable(parts.group(3)).map(TopicId::parse)));
    }

    /** Lists the folders of a log directory that are in one of these states. */
    public static List<LogFolder> list(FileStore store, Predicate<State> isWanted) throws IOException {
        List<LogFolder> found = new ArrayList<>();
        for (String name : store.list("")) {
            Optional<LogFolder> folder = parse(name).filter(parsed -> isWanted.test(parsed.state()));
            if (folder.isPresent() && store.isDirectory(name)) {
                found.add(folder.get());
            }
        }
        return found;
    }

    /**
     * Renames a folder in which no file is open, durably, and returns its new name. A log that was set aside before
     * stays too, as it may have more records.
     */
    public static LogFolder setAside(
            FileStore store, String folder, TopicPartition partition, TopicId topic, State state) throws IOException {
        return setAside(store, folder, partition, topic, state, state == State.KEPT ? 1 : 0);
    }

    /** Sets a folder aside under the first free number from this one on. */
    public static LogFolder setAside(
            FileStore store, String folder, TopicPartition partition, TopicId topic, State state, long firstNumber)
            throws IOException {
        Check.that(state.isSetAside(), folder + " cannot be set aside as " + state);
        for (long number = firstNumber; ; number++) {
            LogFolder renamed = of(partition, topic, state, number);
            if (!store.exists(renamed.name())) {
                store.rename(folder, renamed.name());
                store.syncDirectory("");
                return renamed;
            }
        }
    }

    /** Returns the partition that the name states, or empty for a log in use. */
    public Optional<PartitionId> id() {
        return topic.map(known -> new PartitionId(known, partition.partition()));
    }

    /** Returns the number in the name, or 0 if it has none. */
    public long number() {
        Matcher parts = NAME.matcher(name);
        return parts.matches() && parts.group(4) != null ? Long.parseLong(parts.group(4)) : 0;
    }
}
