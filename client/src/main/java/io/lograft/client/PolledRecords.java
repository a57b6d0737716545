package io.lograft.client;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.RandomAccess;
import java.util.Spliterator;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The list that a poll of a group's consumer returns. It notes how far a loop over it has come, so that neither the next
 * poll nor a commit confirms the records that the loop has not reached. A note can only make the consumer repeat
 * records: that a record was taken out never confirms it. Otherwise it behaves like an ArrayList.
 *
 * <p>Not thread-safe, but several threads may read it, as in a parallel stream. A note that the consumer's thread does
 * not see can only make it commit less.
 */
final class PolledRecords<T> extends AbstractList<T> implements RandomAccess {
    private final List<T> items;
    private final Function<? super T, ConsumerRecord> recordOf;
    private final boolean[] isSeen;
    private final Thread poller = Thread.currentThread();

    /** Whether the polling thread has begun a loop over the list: with a stream or rising indexes. */
    private boolean hasLoop;
    /** Whether the polling thread has asked for an iterator, so that it has a loop even if it has taken nothing. */
    private boolean hasIterator;
    /** The items as they were polled; null while the list is unchanged. */
    private List<T> beforeChange;

    private volatile boolean isConfirmed;

    PolledRecords(List<T> items, Function<? super T, ConsumerRecord> recordOf) {
        this.items = items;
        this.recordOf = recordOf;
        this.isSeen = new boolean[items.size()];
    }

    /** Returns the list of a poll as this class. Only that of a consumer without a group, or an empty one, is wrapped. */
    static PolledRecords<ConsumerRecord> of(List<ConsumerRecord> polled) {
        return polled instanceof PolledRecords<ConsumerRecord> tracked
                ? tracked
                : new PolledRecords<>(polled, Function.identity());
    }

    /** Returns the records that a loop has not reached, if the polling thread is in one or has left one early. */
    List<ConsumerRecord> restOfLoop() {
        boolean isInLoop = hasIterator || (hasLoop && isSeen.length > 0 && isSeen[0]);
        return isInLoop ? recordsFrom(firstUnseen()) : List.of();
    }

    /** Returns all records as they were polled, or none once the list is confirmed. */
    List<ConsumerRecord> unconfirmed() {
        return isConfirmed ? List.of() : polled().stream().map(recordOf).toList();
    }

    /** Returns true if one of the polled records matches. The search begins at the end, which is committed last. */
    boolean hasAny(Predicate<ConsumerRecord> condition) {
        List<T> polled = polled();
        for (int index = polled.size() - 1; index >= 0; index--) {
            if (condition.test(recordOf.apply(polled.get(index)))) {
                return true;
            }
        }
        return false;
    }

    private List<T> polled() {
        return beforeChange == null ? items : beforeChange;
    }

    /** Returns true if another thread than the caller has polled the list, and can still confirm it. Any thread may call it. */
    boolean awaitsAnotherThread() {
        return isSeen.length > 0 && !isConfirmed && poller != Thread.currentThread() && poller.isAlive();
    }

    /** Notes that all records are handled: their handler has returned, or the application has asked for more. */
    void confirm() {
        isConfirmed = true;
    }

    private int firstUnseen() {
        int index = 0;
        while (index < isSeen.length && isSeen[index]) {
            index++;
        }
        return index;
    }

    /** An application that changes the list decides for itself what becomes of the records. */
    private List<ConsumerRecord> recordsFrom(int index) {
        return beforeChange != null || index == isSeen.length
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
        if (Thread.currentThread() == poller) {
            hasIterator = true;
        }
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
    public Object[] toArray() {
        Arrays.fill(isSeen, true);
        return items.toArray();
    }

    @Override
    public T set(int index, T item) {
        noteChange();
        return items.set(index, item);
    }

    @Override
    public void add(int index, T item) {
        noteChange();
        modCount++;
        items.add(index, item);
    }

    @Override
    public T remove(int index) {
        noteChange();
        modCount++;
        return items.remove(index);
    }

    private void noteChange() {
        if (beforeChange == null) {
            beforeChange = new ArrayList<>(items);
        }
    }

    /** Prints the records, which is not taken as having seen them. */
    @Override
    public String toString() {
        return items.toString();
    }
}
