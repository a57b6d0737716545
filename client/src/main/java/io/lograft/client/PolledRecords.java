package io.lograft.client;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.RandomAccess;
import java.util.Spliterator;
import java.util.function.Function;

/**
 * The list that a poll of a group's consumer returns. It notes which records the application has taken out, so that
 * the consumer commits none that the application has not seen. Otherwise it behaves like an ArrayList.
 *
 * <p>Not thread-safe, but several threads may read it, as in a parallel stream. A note that the consumer's thread does
 * not see can only make it commit less.
 */
final class PolledRecords<T> extends AbstractList<T> implements RandomAccess {
    private final List<T> items;
    private final Function<? super T, ConsumerRecord> recordOf;
    private final boolean[] isSeen;
    private final Thread poller = Thread.currentThread();

    /** Whether the polling thread has begun a loop over the list: with an iterator, a stream or rising indexes. */
    private boolean hasLoop;
    /** Whether the application has asked for the size. For a program that only counts, that is all there is to see. */
    private boolean isCounted;
    /** Whether {@link #forEach} is in its action, or was left by an exception. */
    private boolean isInAction;
    /** An application that changes the list decides for itself what becomes of the records. */
    private boolean isChanged;

    PolledRecords(List<T> items, Function<? super T, ConsumerRecord> recordOf) {
        this.items = items;
        this.recordOf = recordOf;
        this.isSeen = new boolean[items.size()];
    }

    /** Returns the records that a loop has not reached, if the polling thread is in one or has left one early. */
    List<ConsumerRecord> restOfLoop() {
        return hasLoop && isSeen.length > 0 && isSeen[0] ? recordsFrom(firstUnseen()) : List.of();
    }

    /**
     * Returns the records that may be unhandled if the application stops now. They include the record at which a loop
     * has ended early, because its handler may have thrown.
     */
    List<ConsumerRecord> unhandled() {
        int firstUnseen = firstUnseen();
        boolean isAllSeen = firstUnseen == isSeen.length && !isInAction;
        boolean isOnlyCounted = isCounted && !hasLoop && firstUnseen == 0;
        return isAllSeen || isOnlyCounted ? List.of() : recordsFrom(Math.max(0, firstUnseen - 1));
    }

    /** Notes that the handler of the last record that was taken has thrown. */
    void markFailed() {
        isInAction = true;
    }

    private int firstUnseen() {
        int index = 0;
        while (index < isSeen.length && isSeen[index]) {
            index++;
        }
        return index;
    }

    private List<ConsumerRecord> recordsFrom(int index) {
        return isChanged || index == isSeen.length
                ? List.of()
                : items.subList(index, isSeen.length).stream().map(recordOf).toList();
    }

    @Override
    public T get(int index) {
        T item = items.get(index);
        if (index < isSeen.length) {
            isSeen[index] = true;
            if (index == 1 && isSeen[0]) {
                noteLoop();
            }
        }
        return item;
    }

    @Override
    public int size() {
        isCounted = true;
        return items.size();
    }

    @Override
    public boolean isEmpty() {
        return items.isEmpty();
    }

    @Override
    public boolean contains(Object item) {
        return items.contains(item);
    }

    @Override
    public Iterator<T> iterator() {
        noteLoop();
        return super.iterator();
    }

    @Override
    public Spliterator<T> spliterator() {
        noteLoop();
        return super.spliterator();
    }

    private void noteLoop() {
        if (Thread.currentThread() == poller) {
            hasLoop = true;
        }
    }

    @Override
    public void forEach(java.util.function.Consumer<? super T> action) {
        for (T item : this) {
            isInAction = true;
            action.accept(item);
            isInAction = false;
        }
    }

    @Override
    public Object[] toArray() {
        Arrays.fill(isSeen, true);
        return items.toArray();
    }

    @Override
    public T set(int index, T item) {
        isChanged = true;
        return items.set(index, item);
    }

    @Override
    public void add(int index, T item) {
        isChanged = true;
        modCount++;
        items.add(index, item);
    }

    @Override
    public T remove(int index) {
        isChanged = true;
        modCount++;
        return items.remove(index);
    }

    /** Prints the records, which is not taken as having seen them. */
    @Override
    public String toString() {
        return items.toString();
    }
}
