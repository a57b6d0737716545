package io.lograft.broker.cluster;

import com.google.protobuf.ByteString;
import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.codec.UnknownMetadataFormatException;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.proto.v1.SessionResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * Holds a broker's newest metadata image, applies the controller's updates to it, and notifies listeners and tasks that
 * wait for an index. An older image from a lagging controller is rejected.
 *
 * <p>Owned by: metadata loop; the image may be read by any thread.
 */
final class MetadataImageTracker {

    /** The effect of a message on the image. */
    enum Outcome {
        /** The image is newer now. */
        APPLIED,
        /** More parts of the image are to come, or there was nothing new. */
        UNCHANGED,
        /** Changes are missing in between, or the controller is behind: the session must be reopened. */
        OUT_OF_STEP,
        /** The controller lacks changes that this image has, and has made others in their place. */
        DIVERGED,
        /** The cluster runs at a metadata version at which this build does not serve; {@link #fault} explains that. */
        TOO_OLD,
        /** The message cannot be decoded; {@link #fault} has the reason. */
        MALFORMED
    }

    private record Waiter(long index, Runnable task) {}

    private final List<MetadataImageListener> listeners = new ArrayList<>();
    private final PriorityQueue<Waiter> waiters = new PriorityQueue<>(Comparator.comparingLong(Waiter::index));
    private final List<MetadataRecord> parts = new ArrayList<>();
    private volatile ClusterImage image = ClusterImage.empty();
    private String fault = "";

    ClusterImage image() {
        return image;
    }

    /** Adds a listener, and calls it at once with the current image, if there is one. */
    void addListener(MetadataImageListener listener) {
        listeners.add(listener);
        if (image.index() > 0) {
            listener.imageChanged(ClusterImage.empty(), image, Optional.empty());
        }
    }

    /** Runs the task as soon as the image has that index; at once where it has. */
    void whenCaughtUp(long index, Runnable task) {
        if (image.index() >= index) {
            task.run();
        } else {
            waiters.add(new Waiter(index, task));
        }
    }

    /** Undoes {@link #whenCaughtUp}. */
    void removeWaiter(long index, Runnable task) {
        waiters.remove(new Waiter(index, task));
    }

    /** Discards the image parts received on the previous stream. */
    void restart() {
        parts.clear();
    }

    /** The fault of the last message that could not be used. */
    String fault() {
        return fault;
    }

    /** Decodes the records, or returns empty if any is malformed. */
    private Optional<List<MetadataRecord>> decode(List<ByteString> encoded) {
        List<MetadataRecord> records = new ArrayList<>(encoded.size());
        try {
            for (ByteString record : encoded) {
                records.add(MetadataRecordCodec.fromBytes(record.toByteArray()));
            }
            return Optional.of(List.copyOf(records));
        } catch (IllegalArgumentException | UnknownMetadataFormatException malformed) {
            fault = String.valueOf(malformed.getMessage());
            return Optional.empty();
        }
    }

    Outcome apply(SessionResponse.ImagePart part) {
        Optional<List<MetadataRecord>> decoded = decode(part.getRecordsList());
        if (decoded.isEmpty()) {
            return Outcome.MALFORMED;
        }
        parts.addAll(decoded.get());
        if (!part.getLast()) {
            return Outcome.UNCHANGED;
        }
        ClusterImage whole = ClusterImage.empty().apply(part.getIndex(), List.copyOf(parts));
        parts.clear();
        if (whole.metadataVersion() < MetadataVersion.OLDEST_SERVED) {
            fault = MetadataVersion.describeTooOld(whole.metadataVersion());
            return Outcome.TOO_OLD;
        }
        if (MetadataDivergence.between(image, whole).isPresent()) {
            return Outcome.DIVERGED;
        }
        if (part.getIndex() == image.index()) {
            return Outcome.UNCHANGED;
        }
        if (part.getIndex() < image.index()) {
            return Outcome.OUT_OF_STEP;
        }
        publish(whole, Optional.empty());
        return Outcome.APPLIED;
    }

    Outcome apply(SessionResponse.Change change) {
        if (change.getIndex() <= image.index()) {
            return Outcome.UNCHANGED;
        }
        if (change.getPreviousIndex() != image.index()) {
            return Outcome.OUT_OF_STEP;
        }
        Optional<List<MetadataRecord>> records = decode(change.getRecordsList());
        if (records.isEmpty()) {
            return Outcome.MALFORMED;
        }
        publish(image.apply(change.getIndex(), records.get()), records);
        return Outcome.APPLIED;
    }

    private void publish(ClusterImage next, Optional<List<MetadataRecord>> records) {
        ClusterImage before = image;
        image = next;
        for (MetadataImageListener listener : listeners) {
            listener.imageChanged(before, next, records);
        }
        while (!waiters.isEmpty() && waiters.peek().index() <= next.index()) {
            waiters.poll().task().run();
        }
    }
}
