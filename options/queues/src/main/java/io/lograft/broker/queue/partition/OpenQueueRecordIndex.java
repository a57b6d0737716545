package io.lograft.broker.queue.partition;

import io.lograft.broker.invariant.Check;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Indexes by offset the records of one partition that a queue has read but not finished, called open records. It also
 * indexes the records that are ready for delivery, and counts the records in each state.
 */
final class OpenQueueRecordIndex implements OpenQueueRecordLookup {
    private final NavigableMap<Long, OpenQueueRecordPage> pages = new TreeMap<>();
    private final NavigableMap<Long, OpenQueueRecordPage> readyPages = new TreeMap<>();
    private final Map<OpenQueueRecord.State, int[]> counts = new EnumMap<>(OpenQueueRecord.State.class);
    private int size;

    /** Most calls concern the same page as the one before. Null if that page is gone. */
    private OpenQueueRecordPage recent;

    OpenQueueRecordIndex() {
        for (OpenQueueRecord.State state : OpenQueueRecord.State.values()) {
            counts.put(state, new int[1]);
        }
    }

    int size() {
        return size;
    }

    @Override
    public int count(OpenQueueRecord.State state) {
        return counts.get(state)[0];
    }

    /** Changes a record's state. A record enters when it leaves DONE, and is removed when it gets there. */
    void move(OpenQueueRecord record, OpenQueueRecord.State to) {
        OpenQueueRecord.State from = record.state();
        if (from == to) {
            return;
        }
        record.transitionTo(to);
        if (from == OpenQueueRecord.State.DONE) {
            add(record);
        }
        if (from == OpenQueueRecord.State.READY || to == OpenQueueRecord.State.READY) {
            flipReady(record, to == OpenQueueRecord.State.READY ? 1 : -1);
        }
        if (to == OpenQueueRecord.State.DONE) {
            remove(record);
        }
        counts.get(from)[0]--;
        counts.get(to)[0]++;
    }

    private void add(OpenQueueRecord record) {
        long number = OpenQueueRecordPage.numberOf(record.offset);
        if (page(number) == null) {
            recent = new OpenQueueRecordPage(number);
            pages.put(number, recent);
        }
        int slot = OpenQueueRecordPage.slotOf(record.offset);
        Check.that(OpenQueueRecordPage.next(recent.open, slot) != slot, "a record of a queue is opened twice");
        record.page = recent;
        recent.put(slot, record);
        size++;
    }

    private void flipReady(OpenQueueRecord record, int change) {
        OpenQueueRecordPage page = record.page;
        OpenQueueRecordPage.flip(page.ready, OpenQueueRecordPage.slotOf(record.offset));
        page.readyCount += change;
        if (page.readyCount == 0) {
            readyPages.remove(page.number);
        } else if (page.readyCount == change) {
            readyPages.put(page.number, page);
        }
    }

    private void remove(OpenQueueRecord record) {
        record.page.put(OpenQueueRecordPage.slotOf(record.offset), null);
        size--;
        if (record.page.openCount == 0) {
            pages.remove(record.page.number);
            recent = null;
        }
    }

    @Override
    public OpenQueueRecordPage page(long number) {
        if (recent == null || recent.number != number) {
            recent = pages.get(number);
        }
        return recent;
    }

    @Override
    public OpenQueueRecord from(long offset) {
        return first(offset, pages, page -> page.open);
    }

    @Override
    public OpenQueueRecord readyFrom(long offset) {
        return first(offset, readyPages, page -> page.ready);
    }

    @Override
    public boolean isOpen(long offset) {
        OpenQueueRecord found = from(offset);
        return found != null && found.offset == offset;
    }

    private OpenQueueRecord first(
            long offset, NavigableMap<Long, OpenQueueRecordPage> among, Function<OpenQueueRecordPage, long[]> bits) {
        long number = OpenQueueRecordPage.numberOf(offset);
        OpenQueueRecordPage page = page(number);
        int slot = page == null ? -1 : OpenQueueRecordPage.next(bits.apply(page), OpenQueueRecordPage.slotOf(offset));
        if (slot >= 0) {
            return page.at(slot);
        }
        Map.Entry<Long, OpenQueueRecordPage> later = among.higherEntry(number);
        return later == null ? null : later.getValue().at(OpenQueueRecordPage.next(bits.apply(later.getValue()), 0));
    }

    @Override
    public void forEach(Consumer<OpenQueueRecord> visitor) {
        for (OpenQueueRecord record = from(0); record != null; record = from(record.offset + 1)) {
            visitor.accept(record);
        }
    }
}
