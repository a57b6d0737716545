package io.lograft.client;

import io.lograft.client.transport.ApplicationThreads;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.RandomAccess;
import java.util.Spliterator;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The list that a poll of a group's consumer returns. It notes which records the application has taken out, so that
 * the consumer commits none that the application has not seen. It also notes whether their handling is known to have
 * succeeded, or known to be unfinished. Otherwise it behaves like an ArrayList.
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
    /** Whether {@link #forEach} is in its action. */
    private boolean isInForEach;
    /** The items as they were polled; null while the list is unchanged. */
    private List<T> beforeChange;

    /** The actions of {@code forEach} and of streams that are running now. */
    private final AtomicInteger runningActions = new AtomicInteger();

    private volatile boolean isUnfinished;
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
        return hasLoop && isSeen.length > 0 && isSeen[0] ? recordsFrom(firstUnseen()) : List.of();
    }

    /**
     * Returns the records that may be unhandled if the application stops now. That is the whole list if its handling has
     * failed, or is still running on another thread, because the records that were seen may only have been collected.
     * Otherwise it is those from the record at which a loop has ended early, because its handler may have thrown.
     */
    List<ConsumerRecord> unhandled() {
        if (isConfirmed) {
            return List.of();
        }
        if (isUnfinished || isHandledByAnotherThread() || (isPolledByAnotherThread() && runningActions.get() > 0)) {
            return unconfirmed();
        }
        int firstUnseen = firstUnseen();
        boolean isAllSeen = firstUnseen == isSeen.length && !isInForEach;
        boolean isOnlyCounted = isCounted && !hasLoop && firstUnseen == 0;
        return isAllSeen || isOnlyCounted ? List.of() : recordsFrom(Math.max(0, firstUnseen - 1));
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

    /** Returns true if the thread that has polled is not the caller, and is still working. Any thread may call it. */
    boolean isHandledByAnotherThread() {
        return isSeen.length > 0 && !isConfirmed && isPolledByAnotherThread() && ApplicationThreads.isWorking(poller);
    }

    private boolean isPolledByAnotherThread() {
        return poller != Thread.currentThread();
    }

    /** Keeps the whole list from being committed by a close, unless it is confirmed later. Any thread may call it. */
    void markUnfinished() {
        isUnfinished = true;
    }

    /** Notes that all records are handled: their handler has returned, or the application has asked for more. */
    void confirm() {
        isConfirmed = true;
    }

    /** Runs the application's handling of some records. Notes that it is running, and whether it has thrown. */
    void watch(Runnable handling) {
        runningActions.incrementAndGet();
        try {
            handling.run();
        } catch (Throwable e) {
            markUnfinished();
            throw e;
        } finally {
            runningActions.decrementAndGet();
        }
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
        return new WatchedSpliterator(super.spliterator());
    }

    private void noteLoop() {
        if (Thread.currentThread() == poller) {
            hasLoop = true;
        }
    }

    @Override
    public void forEach(java.util.function.Consumer<? super T> action) {
        watch(() -> {
            for (T item : this) {
                isInForEach = true;
                action.accept(item);
                isInForEach = false;
            }
        });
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

    /** Lets the list learn of an exception in a stream. */
    private final class WatchedSpliterator implements Spliterator<T> {
        private final Spliterator<T> source;

        WatchedSpliterator(Spliterator<T> source) {
            this.source = source;
        }

        @Override
        public boolean tryAdvance(java.util.function.Consumer<? super T> action) {
            return source.tryAdvance(item -> watch(() -> action.accept(item)));
        }

        @Override
        public void forEachRemaining(java.util.function.Consumer<? super T> action) {
            watch(() -> source.forEachRemaining(action));
        }

        @Override
        public Spliterator<T> trySplit() {
            Spliterator<T> half = source.trySplit();
            return half == null ? null : new WatchedSpliterator(half);
        }

        @Override
        public long estimateSize() {
            return source.estimateSize();
        }

        @Override
        public int characteristics() {
            return source.characteristics();
        }
    }
}
