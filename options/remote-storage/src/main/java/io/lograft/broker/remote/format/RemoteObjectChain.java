package io.lograft.broker.remote.format;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Reconstructs the list of a partition's objects when its manifest is lost, for a leader and for a restore. It is given the
 * objects from the highest base offset down, and works backwards from the offset at which the partition ends.
 *
 * <p>The object in front of another one ends where that one begins. Uploads that were never committed may end there too. Of
 * several, the one with the latest leader epoch has the committed records. Does no I/O.
 */
public final class RemoteObjectChain {
    /** The order in which the objects must be offered. */
    public static final Comparator<RemoteObjectKeys.Name> LAST_FIRST = Comparator.comparingLong(
                    RemoteObjectKeys.Name::number)
            .thenComparingLong(RemoteObjectKeys.Name::leaderEpoch)
            .reversed();

    private final long endOffset;
    private final Deque<RemoteObject> entries = new ArrayDeque<>();

    public RemoteObjectChain(long endOffset) {
        this.endOffset = endOffset;
    }

    /** Returns where the entries so far begin. */
    public long startOffset() {
        return entries.isEmpty() ? endOffset : entries.getFirst().baseOffset();
    }

    /**
     * Takes an object or a page if it ends where the chain begins, or in the place of the first entries if it is the better one for
     * their end. Returns whether it was taken.
     */
    public boolean offer(RemoteObject candidate) {
        if (candidate.baseOffset() >= Math.min(candidate.nextOffset(), startOffset())) {
            return false;
        }
        if (candidate.nextOffset() != startOffset()) {
            Optional<RemoteObject> rival = entries.stream()
                    .dropWhile(entry -> entry.nextOffset() < candidate.nextOffset())
                    .findFirst()
                    .filter(entry -> entry.nextOffset() == candidate.nextOffset());
            if (rival.isEmpty() || !replaces(candidate, rival.get())) {
                return false;
            }
            while (startOffset() < candidate.nextOffset()) {
                entries.removeFirst();
            }
        }
        entries.addFirst(candidate);
        return true;
    }

    /** Two objects of one leader have the same records, and the longer one leads further back. A trimmed copy is meant to be shorter. */
    private static boolean replaces(RemoteObject candidate, RemoteObject rival) {
        int order = Long.compare(nameOf(candidate).leaderEpoch(), nameOf(rival).leaderEpoch());
        return !rival.isPage() && (order > 0 || (order == 0 && !RemoteObjectKeys.isTrimmed(rival.key())));
    }

    public static RemoteObjectKeys.Name nameOf(RemoteObject object) {
        return RemoteObjectKeys.parse(object.key()).orElseThrow();
    }

    /** Returns the entries in ascending order. */
    public List<RemoteObject> entries() {
        return List.copyOf(entries);
    }
}
