package io.lograft.broker.queue.partition;

import io.lograft.broker.invariant.Check;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Indexes a queue partition's open (unfinished) records by offset. It also indexes the ready ones, and counts each
 * state.
 */
final class OpenRecords implements RecordIndex {
    private final NavigableMap<Long, OpenPage> pages = new TreeMap<>();
    private final NavigableMap<Long, OpenPage> readyPages = new TreeMap<>();
    private final Map<OpenRecord.State, int[]> counts = new EnumMap<>(OpenRecord.State.class);
    private int size;

    /** Most calls concern the same page as the one before. Null if that page is gone. */
    private OpenPage recent;

    OpenRecords() {
        for (OpenRecord.State state : OpenRecord.State.values()) {
            counts.put(state, new int[1]);
        }
    }

    int size() {
        return size;
    }

    @Override
    public int count(OpenRecord.State state) {
        return counts.get(state)[0];
    }

    /** Changes a record's state. A record enters when it leaves DONE, and is removed when it gets there. */
    void move(OpenRecord record, OpenRecord.State to) {
        OpenRecord.State from = record.state();
        if (from == to) {
            return;
        }
        record.become(to);
        if (from == OpenRecord.State.DONE) {
            add(record);
        }
        if (from == OpenRecord.State.READY || to == OpenRecord.State.READY) {
            flipReady(record, to == OpenRecord.State.READY ? 1 : -1);
        }
        if (to == OpenRecord.State.DONE) {
            remove(record);
        }
        counts.get(from)[0]--;
        counts.get(to)[0]++;
    }

    private void add(OpenRecord record) {
        long number = OpenPage.numberOf(record.offset);
        if (page(number) == null) {
            recent = new OpenPage(number);
            pages.put(number, recent);
        }
        int slot = OpenPage.slotOf(record.offset);
        Check.that(OpenPage.next(recent.open, slot) != slot, "a record of a queue is opened twice");
        record.page = recent;
        recent.put(slot, record);
        size++;
    }

    private void flipReady(OpenRecord record, int change) {
        OpenPage page = record.page;
        OpenPage.flip(page.ready, OpenPage.slotOf(record.offset));
        page.readyCount += change;
        if (page.readyCount == 0) {
            readyPages.remove(page.number);
        } else if (page.readyCount == change) {
            readyPages.put(page.number, page);
        }
    }

    private void remove(OpenRecord record) {
        record.page.put(OpenPage.slotOf(record.offset), null);
        size--;
        if (record.page.openCount == 0) {
            pages.remove(record.page.number);
            recent = null;
        }
    }

    @Override
    public OpenPage page(long number) {
        if (recent == null || recent.number != number) {
            recent = pages.get(number);
        }
        return recent;
    }

    @Override
    public OpenRecord from(long offset) {
        return first(offset, pages, page -> page.open);
    }

    @Override
    public OpenRecord readyFrom(long offset) {
        return first(offset, readyPages, page -> page.ready);
    }

    @Override
    public boolean isOpen(long offset) {
        OpenRecord found = from(offset);
        return found != null && found.offset == offset;
    }

    private OpenRecord first(long offset, NavigableMap<Long, OpenPage> among, Function<OpenPage, long[]> bits) {
        long number = OpenPage.numberOf(offset);
        OpenPage page = page(number);
        int slot = page == null ? -1 : OpenPage.next(bits.apply(page), OpenPage.slotOf(offset));
        if (slot >= 0) {
            return page.at(slot);
        }
        Map.Entry<Long, OpenPage> later = among.higherEntry(number);
        return later == null ? null : later.getValue().at(OpenPage.next(bits.apply(later.getValue()), 0));
    }

    @Override
    public void forEach(Consumer<OpenRecord> visitor) {
        for (OpenRecord record = from(0); record != null; record = from(record.offset + 1)) {
            visitor.accept(record);
        }
    }
}
