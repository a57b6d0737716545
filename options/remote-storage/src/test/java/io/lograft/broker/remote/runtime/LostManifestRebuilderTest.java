package io.lograft.broker.remote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.concurrent.ManualLoop;
import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.remote.ComputedHistory;
import io.lograft.broker.remote.ComputedHistoryStore;
import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.MemoryStore;
import io.lograft.broker.remote.store.ThreadedAsyncObjectStore;
import io.lograft.testing.ReachableObjects;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rebuilds the manifest of a partition whose keys need many listings. */
final class LostManifestRebuilderTest {
    private static final int PAGE_ENTRIES = 128;
    private static final RemoteObjectKeys KEYS =
            new RemoteObjectKeys(RemoteObjectKeys.ofPartition("cluster", TieredBroker.ORDERS), 0);

    /** Returns the most objects that the rebuild has retained at any of its requests. */
    private long rebuild(int objectCount, int lostPageOffset) {
        ComputedHistory history = new ComputedHistory(KEYS, 0, objectCount, PAGE_ENTRIES, TieredBroker.BEGIN_MS);
        RemoteManifest lost =
                history.manifest(TieredBroker.ORDERS, 1, new RemoteManifest.Topic("orders", 1, 1, new TreeMap<>()));
        ComputedHistoryStore store = new ComputedHistoryStore(new MemoryStore(), history);
        store.deleted.add(KEYS.key(RemoteObjectKeys.PAGE, lostPageOffset, 0));
        Queue<Runnable> requests = new ArrayDeque<>();
        AsyncObjectStore calls =
                new ThreadedAsyncObjectStore(store, requests::add, new ThreadedAsyncObjectStore.Counts());
        LostManifestRebuilder rebuilder = new LostManifestRebuilder(calls, lost.extent());

        ManualLoop tasks = new ManualLoop();
        CompletableFuture<List<RemoteObject>> rebuilt =
                new TaskQueue(tasks.loop(), 1).supply(() -> rebuilder.run(KEYS.prefix(), List.of()));
        tasks.pass(0);
        long retainedMax = 0;
        for (int count = 0; !requests.isEmpty(); count++) {
            requests.remove().run();
            tasks.pass(0);
            retainedMax = Math.max(retainedMax, count % 16 == 0 ? ReachableObjects.count(rebuilder, calls) : 0);
        }

        List<RemoteObject> entries = rebuilt.resultNow();
        assertThat(entries).hasSize(lost.entries().size() + PAGE_ENTRIES - 1);
        assertThat(entries.stream().skip(1).map(RemoteObject::baseOffset))
                .containsExactlyElementsOf(entries.stream()
                        .limit(entries.size() - 1)
                        .map(RemoteObject::nextOffset)
                        .toList());
        return retainedMax;
    }

    @Test
    @Tag("slow")
    void aRebuildHoldsOneListingAndAnEntryForEachPage() {
        // The objects of this page are in two listings.
        int lostPageOffset = 7 * PAGE_ENTRIES;

        long young = rebuild(2_500, lostPageOffset);

        assertThat(rebuild(25_000, lostPageOffset)).isLessThan(young + young / 2);
    }
}
