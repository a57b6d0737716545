package io.lograft.broker.remote.read;

import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectIndex;
import io.lograft.broker.remote.store.ObjectStoreException;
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
 * chunks. Read-ahead uses only the room and the downloads that no waiting reader needs.
 */
final class RemoteChunkCache {
    /** The room that a download gets before its size is known. */
    static final int USUAL_BYTES = 1 << 20;

    /** How long a chunk waits for a reader that is away. */
    static final long HOLD_MS = 10_000;

    /** A waiting request is skipped unless a reader has repeated it within this time. A failure is remembered as long. */
    static final long REPEAT_WITHIN_MS = 1_000;

    private static final int DOWNLOADS_MAX = 32;
    private static final int REQUESTS_MAX = 100_000;
    private static final int STREAKS_MAX = 10_000;

    /** One reader is served ahead by at most so many chunks of the usual size. */
    private static final int AHEAD_USUAL_MAX = 8;

    /** One reader is served ahead by at most so many small chunks. */
    static final int AHEAD_MAX = 64;

    /** Read-ahead starts only while fewer downloads run, so that a new reader need not wait for a free one. */
    private static final int AHEAD_DOWNLOADS_MAX = 24;

    private static final int AHEAD_REQUESTS_MAX = 4_096;

    /** A smaller chunk counts as this size, because its bookkeeping takes heap too. */
    private static final int CHUNK_BYTES_MIN = 2_048;

    /** An offset of a partition. The leader epoch is part of it, as an unclean leader may use an offset again. */
    record Position(PartitionId partition, int leaderEpoch, long offset) {
        static final Comparator<Position> ORDER = Comparator.comparing(Position::partition)
                .thenComparingInt(Position::leaderEpoch)
                .thenComparingLong(Position::offset);

        Position at(long other) {
            return new Position(partition, leaderEpoch, other);
        }
    }

    /**
     * Where a chunk is in the store.
     *
     * @param batches the verified chunk, if it was downloaded together with the index
     */
    record Location(RemoteObject object, RemoteObjectIndex index, int number, Optional<ByteBuffer> batches) {

        RemoteObjectIndex.Chunk chunk() {
            return index.chunks().get(number);
        }
    }

    /** Finds and downloads the chunks of one partition. */
    interface Origin {
        CompletableFuture<Location> locate(long offset);

        CompletableFuture<ByteBuffer> download(Location location);

        /** Returns the objects from this offset on that are known without a request, as long as each is one chunk. */
        default List<RemoteObject> smallObjectsFrom(long offset) {
            return List.of();
        }

        /** Returns true if the manifest has changed since this origin was created. */
        default boolean isOutdated() {
            return false;
        }
    }

    /** Verified batches, with the offsets at which the next chunks begin. */
    record Loaded(
            Position base, long nextOffset, ByteBuffer batches, List<AbortedTransaction> aborted, List<Long> ahead) {
        int cachedBytes() {
            return roomFor(batches.limit());
        }
    }

    /**
     * A request for the chunk at a position. It is kept briefly after a failure, so that retries do not reach the
     * store.
     */
    private static final class ChunkRequest {
        final Position position;
        Origin origin;
        CompletableFuture<Void> done = new CompletableFuture<>();
        int reservedBytes;
        long requestedMs;

        ChunkRequest(Position position, int reservedBytes) {
            this.reservedBytes = reservedBytes;
            this.position = position;
        }
    }

    private final long bytesMax;
    private final int usualBytes;
    private final LongSupplier nowMs;
    private final NavigableMap<Position, Loaded> chunks = new TreeMap<>(Position.ORDER);

    /** When a reader last asked for each chunk that is not read to its end; the earliest first. */
    private final Map<Position, Long> held = new LinkedHashMap<>();

    /** The other chunks, the least recently used first. */
    private final Set<Position> spare = new LinkedHashSet<>();

    /** How many chunks in a row were read up to a position. */
    private final Map<Position, Integer> streaks = new LinkedHashMap<>();

    private final Map<Position, ChunkRequest> requests = new HashMap<>();
    private final Set<ChunkRequest> waiting = new LinkedHashSet<>();

    /** The read-ahead that has not started, and that no reader waits for yet. */
    private final Set<ChunkRequest> planned = new LinkedHashSet<>();

    private final Queue<ChunkRequest> failed = new ArrayDeque<>();
    private int downloadCount;

    /** The size of all chunks, plus the space reserved for running downloads. */
    private long usedBytes;

    private long spareBytes;

    RemoteChunkCache(long bytesMax, LongSupplier nowMs) {
        this(bytesMax, USUAL_BYTES, nowMs);
    }

    RemoteChunkCache(long bytesMax, int usualBytes, LongSupplier nowMs) {
        this.usualBytes = usualBytes;
        this.bytesMax = bytesMax;
        this.nowMs = nowMs;
    }

    private static int roomFor(long chunkBytes) {
        return Math.toIntExact(Math.max(chunkBytes, CHUNK_BYTES_MIN));
    }

    synchronized long usedBytes() {
        return usedBytes;
    }

    /** Returns the cached chunk that holds the position, and pins it for its reader. */
    synchronized Optional<Loaded> find(Position position) {
        Map.Entry<Position, Loaded> floor = chunks.floorEntry(position);
        if (floor == null
                || !floor.getKey().at(position.offset()).equals(position)
                || position.offset() >= floor.getValue().nextOffset()) {
            return Optional.empty();
        }
        hold(floor.getValue());
        return Optional.of(floor.getValue());
    }

    private void hold(Loaded chunk) {
        if (spare.remove(chunk.base())) {
            spareBytes -= chunk.cachedBytes();
        }
        held.remove(chunk.base());
        held.put(chunk.base(), nowMs.getAsLong());
    }

    private void release(Loaded chunk) {
        if (held.remove(chunk.base()) != null) {
            spare.add(chunk.base());
            spareBytes += chunk.cachedBytes();
        }
    }

    /** Unpins these chunks, and reads nothing ahead of them. */
    void unpin(List<Loaded> read) {
        synchronized (this) {
            read.forEach(this::release);
        }
        startWaiting();
    }

    /** Unpins the chunk at which a reader stops, and those that were read ahead for it. */
    void leave(Position position) {
        synchronized (this) {
            find(position).ifPresent(chunk -> {
                release(chunk);
                chunk.ahead().stream()
                        .map(offset -> chunks.get(position.at(offset)))
                        .filter(Objects::nonNull)
                        .forEach(this::release);
                Loaded next = chunks.get(position.at(chunk.nextOffset()));
                for (int count = 0; next != null && count < AHEAD_MAX; count++) {
                    release(next);
                    next = chunks.get(position.at(next.nextOffset()));
                }
            });
        }
        startWaiting();
    }

    /**
     * Requests a chunk. Completes when the reader should retry: either the chunk is cached, or the reader must repeat
     * its request.
     */
    CompletableFuture<Void> request(Position position, Origin origin) {
        CompletableFuture<Void> done;
        synchronized (this) {
            if (requests.size() >= REQUESTS_MAX && !requests.containsKey(position)) {
                return CompletableFuture.failedFuture(new ObjectStoreException(
                        ObjectStoreException.Kind.UNAVAILABLE,
                        REQUESTS_MAX + " reads are already waiting for remote storage"));
            }
            done = enqueue(position, origin).done;
        }
        startWaiting();
        return done;
    }

    private ChunkRequest enqueue(Position position, Origin origin) {
        ChunkRequest request = requests.get(position);
        if (request == null) {
            List<RemoteObject> known = origin.smallObjectsFrom(position.offset());
            request = new ChunkRequest(
                    position,
                    known.isEmpty() ? usualBytes : roomFor(known.getFirst().sizeBytes()));
            requests.put(position, request);
            waiting.add(request);
        } else if (planned.remove(request)) {
            waiting.add(request);
        }
        if (!request.done.isCompletedExceptionally()) {
            request.origin = origin;
            request.requestedMs = nowMs.getAsLong();
        }
        return request;
    }

    /**
     * A reader has reached the end of these consecutive chunks. The next ones are downloaded ahead of it if there is
     * plenty of room: half as many as it has read in a row, so that a reader that stops wastes at most a third of the
     * downloads.
     */
    void consumed(List<Loaded> read, Origin origin, long belowOffset) {
        synchronized (this) {
            read.forEach(this::release);
            Loaded last = read.getLast();
            int streak = read.size()
                    + Objects.requireNonNullElse(streaks.remove(read.getFirst().base()), 0);
            streaks.put(last.base().at(last.nextOffset()), Math.min(streak, 2 * AHEAD_MAX));
            if (streaks.size() > STREAKS_MAX) {
                streaks.remove(streaks.keySet().iterator().next());
            }
            planAhead(last, Math.min(streak / 2, AHEAD_MAX), origin, belowOffset);
        }
        startWaiting();
    }

    private void planAhead(Loaded last, int countMax, Origin origin, long belowOffset) {
        long room = (long) AHEAD_USUAL_MAX * usualBytes;
        int count = 0;
        for (ChunkRequest next : chunksAfter(last, origin)) {
            room -= next.reservedBytes;
            if (++count > countMax
                    || room < 0
                    || next.position.offset() >= belowOffset
                    || planned.size() >= AHEAD_REQUESTS_MAX) {
                return;
            }
            if (!chunks.containsKey(next.position) && requests.putIfAbsent(next.position, next) == null) {
                next.origin = origin;
                next.requestedMs = nowMs.getAsLong();
                planned.add(next);
            }
        }
    }

    /** The rest of the chunk's object, the small objects after it, and the first chunk of what follows those. */
    private List<ChunkRequest> chunksAfter(Loaded chunk, Origin origin) {
        List<ChunkRequest> next = new ArrayList<>();
        for (long offset : chunk.ahead().subList(0, chunk.ahead().size() - 1)) {
            next.add(new ChunkRequest(chunk.base().at(offset), usualBytes));
        }
        long offset = chunk.ahead().getLast();
        for (RemoteObject object : origin.smallObjectsFrom(offset)) {
            next.add(new ChunkRequest(chunk.base().at(offset), roomFor(object.sizeBytes())));
            offset = object.nextOffset();
        }
        next.add(new ChunkRequest(chunk.base().at(offset), usualBytes));
        return next;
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
            while (!failed.isEmpty() && now - failed.element().requestedMs >= REPEAT_WITHIN_MS) {
                requests.remove(failed.remove().position);
            }
            for (ChunkRequest request : List.copyOf(waiting)) {
                if (now - request.requestedMs >= REPEAT_WITHIN_MS / 2) {
                    woken.add(request.done);
                    request.done = new CompletableFuture<>();
                }
                if (now - request.requestedMs >= HOLD_MS) {
                    waiting.remove(request);
                    requests.remove(request.position);
                }
            }
        }
        woken.forEach(done -> done.complete(null));
        start(admitted(true));
    }

    private void startWaiting() {
        start(admitted(false));
    }

    private void start(List<ChunkRequest> admitted) {
        for (ChunkRequest request : admitted) {
            // Another reader may replace the request's origin meanwhile, and a location fits only the origin that gave
            // it.
            Origin origin = request.origin;
            origin.locate(request.position.offset())
                    .thenCompose(location -> download(request, origin, location))
                    .whenComplete((chunk, failure) -> ended(request, chunk, failure));
        }
    }

    /**
     * Selects the downloads to start. Only a tick lets requests overtake those whose reader is idle: a returning fetch
     * repeats its requests one by one, and its first partitions would otherwise always get the space.
     */
    private synchronized List<ChunkRequest> admitted(boolean mayOvertake) {
        List<ChunkRequest> admitted = new ArrayList<>();
        for (Iterator<ChunkRequest> next = waiting.iterator(); next.hasNext() && downloadCount < DOWNLOADS_MAX; ) {
            ChunkRequest request = next.next();
            boolean isAway = nowMs.getAsLong() - request.requestedMs >= REPEAT_WITHIN_MS;
            if (isAway && mayOvertake) {
                continue;
            }
            if (isAway || !reserve(request.reservedBytes)) {
                break;
            }
            next.remove();
            downloadCount++;
            admitted.add(request);
        }
        admitPlanned(admitted);
        return admitted;
    }

    /**
     * Starts read-ahead. It is given up if a reader waits for room, if half of the cache is pinned, or if it is old. It is
     * also given up after a change of the manifest, because each download would then have to fetch the new one.
     */
    private void admitPlanned(List<ChunkRequest> admitted) {
        for (Iterator<ChunkRequest> next = planned.iterator();
                next.hasNext() && downloadCount < AHEAD_DOWNLOADS_MAX; ) {
            ChunkRequest request = next.next();
            next.remove();
            if (waiting.isEmpty()
                    && nowMs.getAsLong() - request.requestedMs < HOLD_MS
                    && !request.origin.isOutdated()
                    && usedBytes - spareBytes + request.reservedBytes <= bytesMax / 2
                    && reserve(request.reservedBytes)) {
                downloadCount++;
                admitted.add(request);
            } else {
                requests.remove(request.position);
            }
        }
    }

    /** A chunk that is larger than the whole cache gets it alone. */
    private boolean reserve(long bytes) {
        long neededBytes = usedBytes - spareBytes;
        if (neededBytes > 0 && neededBytes + bytes > bytesMax) {
            return false;
        }
        usedBytes += bytes;
        for (Iterator<Position> oldest = spare.iterator(); oldest.hasNext() && usedBytes > bytesMax; ) {
            int freed = chunks.remove(oldest.next()).cachedBytes();
            oldest.remove();
            usedBytes -= freed;
            spareBytes -= freed;
        }
        return true;
    }

    /** Downloads the chunk. Yields empty if it exceeds the reserved space; the request then waits for more. */
    private CompletableFuture<Optional<Loaded>> download(ChunkRequest request, Origin origin, Location location) {
        RemoteObjectIndex.Chunk chunk = location.chunk();
        synchronized (this) {
            int neededBytes = roomFor(chunk.sizeBytes());
            boolean fits = neededBytes <= request.reservedBytes;
            usedBytes -= request.reservedBytes - (fits ? neededBytes : 0);
            request.reservedBytes = neededBytes;
            if (!fits) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
        }
        List<Long> ahead = location.index().chunks().stream()
                .skip(location.number())
                .limit(AHEAD_USUAL_MAX)
                .map(RemoteObjectIndex.Chunk::nextOffset)
                .toList();
        List<AbortedTransaction> aborted = location.index().abortedIn(chunk.baseOffset(), chunk.nextOffset());
        return origin.download(location)
                .thenApply(batches -> Optional.of(new Loaded(
                        request.position.at(chunk.baseOffset()), chunk.nextOffset(), batches, aborted, ahead)));
    }

    private void ended(ChunkRequest request, Optional<Loaded> chunk, Throwable failure) {
        CompletableFuture<Void> done;
        synchronized (this) {
            downloadCount--;
            done = request.done;
            if (failure != null) {
                usedBytes -= request.reservedBytes;
                request.requestedMs = nowMs.getAsLong();
                failed.add(request);
            } else if (chunk.isEmpty()) {
                waiting.add(request);
                request.done = new CompletableFuture<>();
            } else {
                requests.remove(request.position);
                removeShorterWithin(chunk.get());
                Loaded present = chunks.putIfAbsent(chunk.get().base(), chunk.get());
                usedBytes += (present == null ? chunk.get().cachedBytes() : 0) - request.reservedBytes;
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

    /** A small object is cached whole, or in parts while it is damaged. A part would hide the rest from {@link #find}. */
    private void removeShorterWithin(Loaded whole) {
        Map<Position, Loaded> within = chunks.subMap(whole.base(), whole.base().at(whole.nextOffset()));
        for (Loaded part : List.copyOf(within.values())) {
            if (part.nextOffset() < whole.nextOffset()) {
                release(part);
                spare.remove(part.base());
                chunks.remove(part.base());
                spareBytes -= part.cachedBytes();
                usedBytes -= part.cachedBytes();
            }
        }
    }
}
