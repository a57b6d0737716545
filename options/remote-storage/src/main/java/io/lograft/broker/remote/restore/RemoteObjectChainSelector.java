package io.lograft.broker.remote.restore;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectChain;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the object with which a restored partition ends, when no manifest says so. {@link RemoteObjectChain} then finds the objects
 * in front of it. Objects hold only committed records, so a restore may use those that no manifest names. Does no I/O.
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
        RemoteObjectChain chain = new RemoteObjectChain(last.baseOffset());
        objects.stream()
                .filter(object ->
                        object.nextOffset() > fromOffset && (isTrimmed(object) || epochOf(object) <= epochOf(last)))
                .sorted(Comparator.comparing(RemoteObjectChain::nameOf, RemoteObjectChain.LAST_FIRST))
                .forEach(chain::offer);
        return last.nextOffset() > fromOffset
                ? Stream.concat(chain.entries().stream(), Stream.of(last)).toList()
                : List.of();
    }

    /**
     * Leaves out the objects that a leader has stored ahead of one that never arrived. If an object from a later round follows them,
     * their round was committed, and the one in front is lost.
     *
     * @param committedBelow the objects in front of this offset are known to have been stored
     */
    static List<RemoteObject> withoutUnfinished(List<RemoteObject> objects, long committedBelow) {
        List<RemoteObject> ascending = objects.stream()
                .sorted(Comparator.comparingLong(RemoteObject::baseOffset))
                .toList();
        NavigableMap<Long, Long> lastRoundByEpoch = ascending.stream()
                .filter(object -> !RemoteObjectKeys.isAhead(object.key()) && !isTrimmed(object))
                .collect(Collectors.toMap(
                        RemoteObjectChainSelector::epochOf, RemoteObject::baseOffset, Math::max, TreeMap::new));
        Set<Long> ends = new HashSet<>();
        List<RemoteObject> kept = new ArrayList<>();
        for (RemoteObject object : ascending) {
            if (!RemoteObjectKeys.isAhead(object.key())
                    || ends.contains(object.baseOffset())
                    || object.baseOffset() <= committedBelow
                    || lastRoundByEpoch.tailMap(epochOf(object)).values().stream()
                            .anyMatch(base -> base >= object.nextOffset())) {
                ends.add(object.nextOffset());
                kept.add(object);
            }
        }
        return kept;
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
