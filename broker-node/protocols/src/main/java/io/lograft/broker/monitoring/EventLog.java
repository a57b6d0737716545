package io.lograft.broker.monitoring;

import io.lograft.access.Resource;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Holds the recent cluster events that this broker has seen since its start. In memory and thread-safe. */
public final class EventLog {
    static final int EVENTS_MAX = 2_000;

    /**
     * A change, with the index of the metadata and the time at which this broker learnt of it.
     *
     * @param settingsOf present if the text shows settings or quotas, which take describe-configs on this resource
     */
    public record Entry(long index, long timeMs, String kind, String text, Optional<Resource> settingsOf) {}

    private final Deque<Entry> entries = new ArrayDeque<>();
    private Optional<BrokerId> controller = Optional.empty();

    /** Records the events of a metadata change. The first image produces none. */
    public synchronized void changed(
            ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records, long wallMs) {
        if (before.index() > 0) {
            MetadataChangeDescriber.between(before, now, records)
                    .forEach(sentence -> add(
                            new Entry(now.index(), wallMs, sentence.kind(), sentence.text(), sentence.settingsOf())));
        }
    }

    /** Records a change of the controller. Call about once a second. */
    public synchronized void tick(ClusterImage image, Optional<BrokerId> presentController, long wallMs) {
        if (!presentController.equals(controller)) {
            controller = presentController;
            String text = controller.map(id -> "the controller is broker " + id).orElse("no controller is reachable");
            add(new Entry(image.index(), wallMs, "controller", text, Optional.empty()));
        }
    }

    /** Records an event, and drops the oldest one if the log is full. */
    public synchronized void add(Entry entry) {
        if (entries.size() == EVENTS_MAX) {
            entries.removeFirst();
        }
        entries.addLast(entry);
    }

    /** Returns the events from this metadata index on, oldest first. */
    public synchronized List<Entry> from(long index) {
        return entries.stream().filter(entry -> entry.index() >= index).toList();
    }

    /**
     * Returns the events from this metadata index on, except those with settings or quotas that the reader may not see.
     */
    public List<Entry> from(long index, Predicate<Resource> maySeeSettings) {
        return from(index).stream()
                .filter(entry -> entry.settingsOf().stream().allMatch(maySeeSettings))
                .toList();
    }
}
