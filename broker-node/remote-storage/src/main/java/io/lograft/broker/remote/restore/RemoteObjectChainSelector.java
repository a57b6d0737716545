package io.lograft.broker.remote.restore;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reconstructs the sequence of a partition's objects in remote storage when the manifest that lists them is lost. It
 * starts at the last object, and repeatedly picks the object that ends at the offset where the current one begins. This
 * works because objects hold only committed records, and each upload begins at the end offset of an earlier upload that
 * is recorded in the cluster metadata. Does no I/O.
 */
final class RemoteObjectChainSelector {
    private static final Comparator<RemoteObject> BY_EPOCH =
            Comparator.comparingLong(RemoteObjectChainSelector::epochOf);
    private static final Comparator<RemoteObject> BY_END = Comparator.comparingLong(RemoteObject::nextOffset);

    private RemoteObjectChainSelector() {}

    static long epochOf(RemoteObject object) {
        return RestoreManifestSelection.nameOf(object.key()).leaderEpoch();
    }

    /**
     * A tier ends with what its latest leader has uploaded, as an earlier one may have had other records there. The
     * latest leader of a backup may have been in the middle of uploading the whole log again.
     */
    static Optional<RemoteObject> last(List<RemoteObject> objects, boolean isBackup) {
        Comparator<RemoteObject> trimmedFirst = Comparator.comparing(object -> !isTrimmed(object));
        return objects.stream()
                .max(
                        isBackup
                                ? BY_END.thenComparing(BY_EPOCH)
                                : trimmedFirst.thenComparing(BY_EPOCH).thenComparing(BY_END));
    }

    /** A trimmed object is the start of a chain, whichever leader has stored it. */
    static boolean isTrimmed(RemoteObject object) {
        return RemoteObjectKeys.isTrimmed(object.key());
    }

    /** The objects that lead up to this one without a gap, ascending, and not from further back than an offset. */
    static List<RemoteObject> upTo(RemoteObject last, List<RemoteObject> objects, long fromOffset) {
        Map<Long, RemoteObject> byEnd = objects.stream()
                .filter(object -> object.baseOffset() < object.nextOffset()
                        && (isTrimmed(object) || epochOf(object) <= epochOf(last)))
                .collect(Collectors.toMap(RemoteObject::nextOffset, object -> object, BinaryOperator.maxBy(BY_EPOCH)));
        Deque<RemoteObject> chain = new ArrayDeque<>();
        for (RemoteObject next = last;
                next != null && next.nextOffset() > fromOffset;
                next = byEnd.get(next.baseOffset())) {
            chain.addFirst(next);
        }
        return List.copyOf(chain);
    }

    /**
     * The later objects that lead up to the last one, behind those of a manifest that they leave in place. Empty if the
     * two do not meet.
     */
    static Optional<List<RemoteObject>> continuing(
            List<RemoteObject> named, RemoteObject last, List<RemoteObject> later, long startOffset) {
        Set<String> keys = named.stream().map(RemoteObject::key).collect(Collectors.toSet());
        List<RemoteObject> tail = upTo(
                last,
                later.stream().filter(object -> !keys.contains(object.key())).toList(),
                startOffset);
        long seam = tail.getFirst().baseOffset();
        List<RemoteObject> head =
                named.stream().filter(object -> object.nextOffset() <= seam).toList();
        return (head.isEmpty() ? seam <= startOffset : head.getLast().nextOffset() == seam)
                ? Optional.of(Stream.concat(head.stream(), tail.stream()).toList())
                : Optional.empty();
    }
}
