package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.format.RemoteObjectDownloader.awaitUnlessLost;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectIndex;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.model.EpochStart;
import io.lograft.record.BatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the start offsets of leader epochs during a restore, by reading remote storage objects that no manifest (a
 * partition's list of uploaded objects) describes. The offsets must be exact, because consumers' positions are compared
 * with them. Epochs never decrease along a log, so a binary search downloads only a few chunks for each epoch.
 *
 * @param chain the objects in ascending offset order, without gaps
 */
record RemoteLeaderEpochFinder(RemoteObjectDownloader downloader, List<RemoteObject> chain) {
    /** The epochs of the offsets from {@code from} to below {@code end}. It has none if those are lost. */
    private record Sample(long from, long end, List<EpochStart> epochs) {}

    /** The newest epochs of the log. Of the known ones, only those count that begin before the chain. */
    List<EpochStart> after(List<EpochStart> known) {
        long from = chain.getFirst().baseOffset();
        long end = chain.getLast().nextOffset();
        List<EpochStart> before =
                known.stream().filter(epoch -> epoch.startOffset() < from).toList();
        int lowest = before.isEmpty() ? -1 : before.getLast().epoch();
        // Mostly the last chunk shows that the epoch has not changed.
        List<EpochStart> epochs = joined(before, around(end - 1, from, end, lowest, Integer.MAX_VALUE));
        return epochs.subList(Math.max(0, epochs.size() - RemoteExtent.EPOCHS_MAX), epochs.size());
    }

    /** Searches offsets that follow a batch of the epoch {@code lowest}, and precede one of {@code highest}. */
    private List<EpochStart> between(long from, long end, int lowest, int highest) {
        return from >= end || lowest == highest
                ? List.of()
                : around(from + (end - from) / 2, from, end, lowest, highest);
    }

    private List<EpochStart> around(long offset, long from, long end, int lowest, int highest) {
        Sample sample = sample(offset);
        List<EpochStart> own = sample.epochs();
        int first = own.isEmpty() ? highest : own.getFirst().epoch();
        int last = own.isEmpty() ? lowest : own.getLast().epoch();
        List<EpochStart> newest = joined(own, between(sample.end(), end, last, highest));
        return newest.size() > RemoteExtent.EPOCHS_MAX
                ? newest
                : joined(between(from, sample.from(), lowest, first), newest);
    }

    /** Reads the chunk that holds an offset, or that follows it if compaction has removed it. */
    private Sample sample(long offset) {
        RemoteObject object = RemoteObject.holding(chain, offset).orElseThrow();
        Optional<RemoteObjectIndex> index = awaitUnlessLost(downloader.index(object));
        if (index.isEmpty()) {
            return new Sample(object.baseOffset(), object.nextOffset(), List.of());
        }
        List<RemoteObjectIndex.Chunk> chunks = index.get().chunks();
        int number = index.get().chunkOf(offset);
        long from = number == 0 ? object.baseOffset() : chunks.get(number - 1).nextOffset();
        long end = number == chunks.size() - 1
                ? object.nextOffset()
                : chunks.get(number).nextOffset();
        Optional<ByteBuffer> batches = awaitUnlessLost(downloader.chunk(object, chunks.get(number)));
        return new Sample(from, end, batches.map(bytes -> epochsIn(bytes, from)).orElse(List.of()));
    }

    private static List<EpochStart> epochsIn(ByteBuffer batches, long from) {
        List<EpochStart> ofBatches = new ArrayList<>();
        for (int position = 0; position < batches.limit(); ) {
            BatchHeader header = BatchHeader.read(batches, position);
            ofBatches.add(new EpochStart(header.leaderEpoch(), Math.max(from, header.baseOffset())));
            position += header.sizeBytes();
        }
        return joined(List.of(), ofBatches);
    }

    /** Keeps the first start of each epoch. */
    private static List<EpochStart> joined(List<EpochStart> earlier, List<EpochStart> later) {
        List<EpochStart> epochs = new ArrayList<>(earlier);
        for (EpochStart next : later) {
            if (epochs.isEmpty() || epochs.getLast().epoch() < next.epoch()) {
                epochs.add(next);
            }
        }
        return epochs;
    }
}
