package io.lograft.broker.remote.restore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.model.EpochStart;
import io.lograft.record.BatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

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
    CompletableFuture<List<EpochStart>> after(List<EpochStart> known) {
        long from = chain.getFirst().baseOffset();
        long end = chain.getLast().nextOffset();
        List<EpochStart> before =
                known.stream().filter(epoch -> epoch.startOffset() < from).toList();
        int lowest = before.isEmpty() ? -1 : before.getLast().epoch();
        // Mostly the last chunk shows that the epoch has not changed.
        return around(end - 1, from, end, lowest, Integer.MAX_VALUE).thenApply(found -> {
            List<EpochStart> epochs = joined(before, found);
            return epochs.subList(Math.max(0, epochs.size() - RemoteExtent.EPOCHS_MAX), epochs.size());
        });
    }

    /** Searches offsets that follow a batch of the epoch {@code lowest}, and precede one of {@code highest}. */
    private CompletableFuture<List<EpochStart>> between(long from, long end, int lowest, int highest) {
        return from >= end || lowest == highest
                ? completedFuture(List.of())
                : around(from + (end - from) / 2, from, end, lowest, highest);
    }

    private CompletableFuture<List<EpochStart>> around(long offset, long from, long end, int lowest, int highest) {
        return sample(offset).thenCompose(sample -> {
            List<EpochStart> own = sample.epochs();
            int first = own.isEmpty() ? highest : own.getFirst().epoch();
            int last = own.isEmpty() ? lowest : own.getLast().epoch();
            return between(sample.end(), end, last, highest)
                    .thenApply(later -> joined(own, later))
                    .thenCompose(newest -> newest.size() > RemoteExtent.EPOCHS_MAX
                            ? completedFuture(newest)
                            : between(from, sample.from(), lowest, first)
                                    .thenApply(earlier -> joined(earlier, newest)));
        });
    }

    /** Reads the chunk that holds an offset, or that follows it if compaction has removed it. */
    private CompletableFuture<Sample> sample(long offset) {
        RemoteObject object = RemoteObject.holding(chain, offset).orElseThrow();
        return RemoteObjectDownloader.unlessLost(downloader.index(object).thenCompose(index -> {
                    int number = index.chunkOf(offset);
                    long from = number == 0
                            ? object.baseOffset()
                            : index.chunks().get(number - 1).nextOffset();
                    long end = number == index.chunks().size() - 1
                            ? object.nextOffset()
                            : index.chunks().get(number).nextOffset();
                    return RemoteObjectDownloader.unlessLost(
                                    downloader.chunk(object, index.chunks().get(number)))
                            .thenApply(batches -> new Sample(
                                    from,
                                    end,
                                    batches.map(bytes -> epochsIn(bytes, from)).orElse(List.of())));
                }))
                .thenApply(
                        read -> read.orElseGet(() -> new Sample(object.baseOffset(), object.nextOffset(), List.of())));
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
