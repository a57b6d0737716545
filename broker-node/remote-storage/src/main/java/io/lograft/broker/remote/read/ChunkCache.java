package io.lograft.broker.remote.read;

import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.remote.format.ObjectIndex;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.store.StoreException;
import io.lograft.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * A size-limited cache of chunks of batches from remote storage, which also schedules their downloads and read-ahead.
 * Thread-safe.
 *
 * <p>A download starts only when there is space for it. A chunk stays pinned until it is read to its end, or its reader
 * has been idle for a while. So when the cache is full, readers take turns instead of evicting each other's unread
 * chunks.
 */
final class ChunkCache {
    /** The room that a download gets before its size is known. */
    static final int USUAL_BYTES = 1 << 20;

    /** How long a chunk waits for a reader that is away. */
    static final long HOLD_MS = 10_000;

    /** A waiting request is skipped unless a reader has repeated it within this time. A failure is remembered as long. */
    static final long ASK_AGAIN_MS = 1_000;

    private static final int DOWNLOADS_MAX = 32;
    private static final int WISHES_MAX = 100_000;
    private static final int STREAKS_MAX = 10_000;
    private static final int AHEAD_MAX = 8;

    /** An offset of a partition. The leader epoch is part of it, as an unclean leader may use an offset again. */
    record Spot(PartitionId partition, int leaderEpoch, long offset) {
        static final Comparator<Spot> ORDER = Comparator.comparing(Spot::partition)
                .thenComparingInt(Spot::leaderEpoch)
                .thenComparingLong(Spot::offset);

        Spot at(long other) {
            return new Spot(partition, leaderEpoch, other);
        }
    }

    /** Where a chunk is in the store. */
    record Location(RemoteObject object, ObjectIndex index, int number) {
        ObjectIndex.Chunk chunk() {
            return index.chunks().get(number);
        }
    }

    /** Finds and downloads the chunks of one partition. */
    interface Origin {
        CompletableFuture<Location> locate(long offset);

        CompletableFuture<ByteBuffer> download(Location location);
    }

    /** Verified batches, with the offsets at which the next chunks begin. */
    record Loaded(Spot base, long nextOffset, ByteBuffer batches, List<AbortedTransaction> aborted, List<Long> ahead) {}

    /**
     * A request for the chunk at a position. It is kept briefly after a failure, so that retries do not reach the
     * store.
     */
    private static final class Wish {
        final Spot spot;
        Origin origin;
        CompletableFuture<Void> done = new CompletableFuture<>();
        int roomBytes;
        long askedMs;

        Wish(Spot spot, int roomBytes) {
            this.roomBytes = roomBytes;
            this.spot = spot;
        }
    }

    private final long bytesMax;
    private final int usualBytes;
    private final LongSupplier nowMs;
    private final NavigableMap<Spot, Loaded> chunks = new TreeMap<>(Spot.ORDER);

    /** When a reader last asked for each chunk that is not read to its end; the earliest first. */
    private final Map<Spot, Long> held = new LinkedHashMap<>();

    /** The other chunks, the least recently used first. */
    private final Set<Spot> spare = new LinkedHashSet<>();

    /** How many chunks in a row were read up to a position. */
    private final Map<Spot, Integer> streaks = new LinkedHashMap<>();

    private final Map<Spot, Wish> wishes = new HashMap<>();
    private final Set<Wish> waiting = new LinkedHashSet<>();
    private final Queue<Wish> failed = new ArrayDeque<>();
    private int downloadCount;

    /** The size of all chunks, plus the space reserved for running downloads. */
    private long usedBytes;

    private long spareBytes;

    ChunkCache(long bytesMax, LongSupplier nowMs) {
        this(bytesMax, USUAL_BYTES, nowMs);
    }

    ChunkCache(long bytesMax, int usualBytes, LongSupplier nowMs) {
        this.usualBytes = usualBytes;
        this.bytesMax = bytesMax;
        this.nowMs = nowMs;
    }

    synchronized long usedBytes() {
        return usedBytes;
    }

    /** Returns the cached chunk that holds the position, and pins it for its reader. */
    synchronized Optional<Loaded> find(Spot spot) {
        Map.Entry<Spot, Loaded> floor = chunks.floorEntry(spot);
        if (floor == null
                || !floor.getKey().at(spot.offset()).equals(spot)
                || spot.offset() >= floor.getValue().nextOffset()) {
            return Optional.empty();
        }
        hold(floor.getValue());
        return Optional.of(floor.getValue());
    }

    private void hold(Loaded chunk) {
        if (spare.remove(chunk.base())) {
            spareBytes -= chunk.batches().limit();
        }
        held.remove(chunk.base());
        held.put(chunk.base(), nowMs.getAsLong());
    }

    private void release(Loaded chunk) {
        if (held.remove(chunk.base()) != null) {
            spare.add(chunk.base());
            spareBytes += chunk.batches().limit();
        }
    }

    /** Unpins the chunk at which a reader stops, and those that were read ahead for it. */
    void leave(Spot spot) {
        synchronized (this) {
            find(spot).ifPresent(chunk -> {
                release(chunk);
                chunk.ahead().stream()
                        .map(offset -> chunks.get(spot.at(offset)))
                        .filter(Objects::nonNull)
                        .forEach(this::release);
            });
        }
        startWaiting();
    }

    /**
     * Requests a chunk. Completes when the reader should retry: either the chunk is cached, or the reader must repeat
     * its request.
     */
    CompletableFuture<Void> request(Spot spot, Origin origin) {
        CompletableFuture<Void> done;
        synchronized (this) {
            if (wishes.size() >= WISHES_MAX && !wishes.containsKey(spot)) {
                return CompletableFuture.failedFuture(new StoreException(
                        StoreException.Kind.UNAVAILABLE, WISHES_MAX + " reads are already waiting for remote storage"));
            }
            done = wish(spot, origin).done;
        }
        startWaiting();
        return done;
    }

    private Wish wish(Spot spot, Origin origin) {
        Wish wish = wishes.get(spot);
        if (wish == null) {
            wish = new Wish(spot, usualBytes);
            wishes.put(spot, wish);
            waiting.add(wish);
        }
        if (!wish.done.isCompletedExceptionally()) {
            wish.origin = origin;
            wish.askedMs = nowMs.getAsLong();
        }
        return wish;
    }

    /**
     * A reader has reached the end of a chunk. The next ones are downloaded ahead of it if there is plenty of room: half
     * as many as it has read in a row, so that a reader that stops wastes at most a third of the downloads.
     */
    void consumed(Loaded chunk, Origin origin, long belowOffset) {
        synchronized (this) {
            release(chunk);
            int streak = 1 + Objects.requireNonNullElse(streaks.remove(chunk.base()), 0);
            streaks.put(chunk.base().at(chunk.nextOffset()), streak);
            if (streaks.size() > STREAKS_MAX) {
                streaks.remove(streaks.keySet().iterator().next());
            }
            long room = waiting.isEmpty() ? bytesMax / 2 - (usedBytes - spareBytes) : 0;
            for (long offset :
                    chunk.ahead().subList(0, Math.min(streak / 2, chunk.ahead().size()))) {
                Spot next = chunk.base().at(offset);
                if (offset < belowOffset
                        && room >= usualBytes
                        && !chunks.containsKey(next)
                        && !wishes.containsKey(next)) {
                    wish(next, origin);
                    room -= usualBytes;
                }
            }
        }
        startWaiting();
    }

    /** Frees what readers have left, and asks waiting readers whether they are still there. Several times a second. */
    void tick() {
        List<CompletableFuture<Void>> woken = new ArrayList<>();
        synchronized (this) {
            long now = nowMs.getAsLong();
            held.entrySet().stream()
                    .takeWhile(chunk -> now - chunk.getValue() >= HOLD_MS)
                    .map(chunk -> chunks.get(chunk.getKey()))
                    .toList()
                    .forEach(this::release);
            while (!failed.isEmpty() && now - failed.element().askedMs >= ASK_AGAIN_MS) {
                wishes.remove(failed.remove().spot);
            }
            for (Wish wish : List.copyOf(waiting)) {
                if (now - wish.askedMs >= ASK_AGAIN_MS / 2) {
                    woken.add(wish.done);
                    wish.done = new CompletableFuture<>();
                }
                if (now - wish.askedMs >= HOLD_MS) {
                    waiting.remove(wish);
                    wishes.remove(wish.spot);
                }
            }
        }
        woken.forEach(done -> done.complete(null));
        start(admitted(true));
    }

    private void startWaiting() {
        start(admitted(false));
    }

    private void start(List<Wish> admitted) {
        for (Wish wish : admitted) {
            wish.origin
                    .locate(wish.spot.offset())
                    .thenCompose(location -> download(wish, location))
                    .whenComplete((chunk, failure) -> ended(wish, chunk, failure));
        }
    }

    /**
     * Selects the downloads to start. Only a tick lets requests overtake those whose reader is idle: a returning fetch
     * repeats its requests one by one, and its first partitions would otherwise always get the space.
     */
    private synchronized List<Wish> admitted(boolean mayOvertake) {
        List<Wish> admitted = new ArrayList<>();
        for (Iterator<Wish> next = waiting.iterator(); next.hasNext() && downloadCount < DOWNLOADS_MAX; ) {
            Wish wish = next.next();
            boolean isAway = nowMs.getAsLong() - wish.askedMs >= ASK_AGAIN_MS;
            if (isAway && mayOvertake) {
                continue;
            }
            if (isAway || !takeRoom(wish.roomBytes)) {
                break;
            }
            next.remove();
            downloadCount++;
            admitted.add(wish);
        }
        return admitted;
    }

    /** A chunk that is larger than the whole cache gets it alone. */
    private boolean takeRoom(long bytes) {
        long neededBytes = usedBytes - spareBytes;
        if (neededBytes > 0 && neededBytes + bytes > bytesMax) {
            return false;
        }
        usedBytes += bytes;
        for (Iterator<Spot> oldest = spare.iterator(); oldest.hasNext() && usedBytes > bytesMax; ) {
            int freed = chunks.remove(oldest.next()).batches().limit();
            oldest.remove();
            usedBytes -= freed;
            spareBytes -= freed;
        }
        return true;
    }

    /** Downloads the chunk. Yields empty if it exceeds the reserved space; the request then waits for more. */
    private CompletableFuture<Optional<Loaded>> download(Wish wish, Location location) {
        ObjectIndex.Chunk chunk = location.chunk();
        synchronized (this) {
            boolean fits = chunk.sizeBytes() <= wish.roomBytes;
            usedBytes -= wish.roomBytes - (fits ? chunk.sizeBytes() : 0);
            wish.roomBytes = chunk.sizeBytes();
            if (!fits) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
        }
        List<Long> ahead = location.index().chunks().stream()
                .skip(location.number())
                .limit(AHEAD_MAX)
                .map(ObjectIndex.Chunk::nextOffset)
                .toList();
        List<AbortedTransaction> aborted = location.index().abortedIn(chunk.baseOffset(), chunk.nextOffset());
        return wish.origin
                .download(location)
                .thenApply(batches -> Optional.of(
                        new Loaded(wish.spot.at(chunk.baseOffset()), chunk.nextOffset(), batches, aborted, ahead)));
    }

    private void ended(Wish wish, Optional<Loaded> chunk, Throwable failure) {
        CompletableFuture<Void> done;
        synchronized (this) {
            downloadCount--;
            done = wish.done;
            if (failure != null) {
                usedBytes -= wish.roomBytes;
                wish.askedMs = nowMs.getAsLong();
                failed.add(wish);
            } else if (chunk.isEmpty()) {
                waiting.add(wish);
                wish.done = new CompletableFuture<>();
            } else {
                wishes.remove(wish.spot);
                Loaded present = chunks.putIfAbsent(chunk.get().base(), chunk.get());
                usedBytes -= present == null ? 0 : wish.roomBytes;
                hold(present == null ? chunk.get() : present);
            }
        }
        if (failure == null) {
            done.complete(null);
        } else {
            done.completeExceptionally(failure);
        }
        startWaiting();
    }
}
