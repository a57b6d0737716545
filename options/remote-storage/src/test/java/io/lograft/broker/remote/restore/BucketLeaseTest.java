package io.lograft.broker.remote.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.Founding;
import io.lograft.broker.MetadataRecordFixture;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.format.BucketLeaseKey;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.remote.task.ClusterTaskRunner;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.testing.Growth;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The original cluster renews its lease each second. The other clusters share its store and its clock. */
final class BucketLeaseTest {
    private static final long DELAY_MS = 30_000;
    private static final List<ByteBuffer> BYTE = List.of(ByteBuffer.allocate(1));

    private final TieredBroker original = RestoreRig.tiered();
    private final AsyncObjectStore store = RestoreRig.bucket(original).store();
    private boolean isRunning = true;
    private Duration interval = Duration.ofSeconds(1);
    private ClusterImage copied;
    private AsyncObjectStore ofOriginal;
    private List<String> objects;

    @BeforeEach
    void copyTheFilesAndRunOn() {
        RestoreRig.upload(original, 10);
        copied = original.image();
        ofOriginal = start(() -> isRunning ? original.image() : ClusterImage.empty());
        RestoreRig.upload(original, 30);
        objects = RestoreRig.keys(original, "cluster/", ".log");
    }

    private AsyncObjectStore start(Supplier<ClusterImage> image) {
        BrokerRef self = image.get().broker(RestoreRig.SELF).orElseThrow().ref();
        BucketLease lease = new BucketLease(() -> self, image, original.loop(), interval, DELAY_MS);
        new ClusterTaskRunner(self.id(), image, original.loop(), BrokerMetrics.NONE).start(lease.renewal(store));
        return lease.guard(store);
    }

    private AsyncObjectStore restartWith(ClusterImage image) {
        BrokerImage former = image.broker(RestoreRig.SELF).orElseThrow();
        long epoch = image.index() + 1;
        ClusterImage registered = image.apply(
                epoch,
                List.of(MetadataRecordFixture.broker(
                        former.id(),
                        epoch,
                        new UUID(2, 2),
                        former.address(),
                        former.directories(),
                        false,
                        false,
                        epoch)));
        return start(() -> registered);
    }

    private AsyncObjectStore restore(String clusterId) {
        List<MetadataRecord> records = new ArrayList<>(copied.toRecords());
        records.replaceAll(
                record -> record instanceof MetadataRecord.ClusterRecord ? Founding.record(clusterId) : record);
        records.add(new MetadataRecord.OriginRecord("cluster", true, List.of(), 0));
        ClusterImage image = ClusterImage.empty().apply(1, records);
        return start(() -> image);
    }

    private CompletableFuture<Void> settled(CompletableFuture<Void> call) {
        original.settle();
        return call;
    }

    private void assertRefused(CompletableFuture<Void> call, String why) {
        assertThat(settled(call).exceptionNow())
                .isInstanceOf(ObjectStoreException.class)
                .hasMessageContaining(why);
    }

    @Test
    void earlierRenewalsLeaveNoLeases() {
        Growth.assertNone(10, step -> original.pass(1_000), () -> {
            original.store.calls.clear();
            original.pass(5_000);
            String prefix = BucketLeaseKey.prefix("cluster");
            return Map.of(
                    "leases",
                    (long) RestoreRig.keys(original, prefix, "").size(),
                    "requests",
                    original.store.calls.stream()
                            .filter(call -> call.contains(prefix))
                            .count());
        });
    }

    @Test
    void aStartedCopyChangesNothingUntilTheOriginalIsGone() {
        AsyncObjectStore copy = restartWith(copied);
        original.pass(60_000);

        assertRefused(copy.delete(objects), "another cluster with this id");
        assertRefused(copy.put("cluster/a", BYTE), "another cluster with this id");
        assertThat(original.store.objects.keySet()).containsAll(objects);
        assertThat(settled(ofOriginal.delete(objects))).isCompleted();

        isRunning = false;
        original.pass(15_000);
        assertThat(settled(copy.put("cluster/a", BYTE))).isCompleted();
        assertThat(RestoreRig.keys(original, BucketLeaseKey.prefix("cluster"), ""))
                .hasSize(1);
    }

    @Test
    void aCopyOfAQuietOriginalDeletesNothingOnceThatHasRenewed() {
        isRunning = false;
        interval = Duration.ofMinutes(1);
        ClusterImage quiet = original.image();
        start(() -> quiet);
        original.pass(5_000);
        AsyncObjectStore copy = restartWith(quiet);
        original.pass(70_000);

        assertRefused(copy.delete(objects), "another cluster with this id");
    }

    @Test
    void aRestoredCopyOfAQuietOriginalChangesNothingFromItsStart() {
        isRunning = false;
        interval = Duration.ofMinutes(1);
        ClusterImage quiet = original.image();
        AtomicReference<ClusterImage> running = new AtomicReference<>(quiet);
        start(running::get);
        original.pass(5_000);

        AsyncObjectStore copy = restartWith(
                quiet.apply(quiet.index() + 1, List.of(new MetadataRecord.CopyRestoreRecord(1, 42, 9, 1, 1, 1, 0))));

        assertRefused(copy.delete(objects), "another cluster with this id");
        assertRefused(copy.put("cluster/a", BYTE), "another cluster with this id");

        running.set(ClusterImage.empty());
        original.pass(12 * 60_000);
        assertThat(settled(copy.delete(objects))).isCompleted();
    }

    @Test
    void theLastLeaseOfAPredecessorIsNoRenewal() {
        interval = Duration.ofMinutes(1);
        start(() -> isRunning ? original.image() : ClusterImage.empty());
        original.pass(1_000);
        isRunning = false;
        AsyncObjectStore restarted = restartWith(original.image());
        original.pass(70_000);

        assertThat(settled(restarted.delete(objects))).isCompleted();
    }

    @Test
    void aRestartedBrokerIsNoTwin() {
        isRunning = false;

        assertThat(settled(restartWith(original.image()).delete(objects))).isCompleted();
    }

    @Test
    void aTakeOverWaitsUntilTheOriginalHasBeenGoneForTheDelay() {
        AsyncObjectStore second = restore("second");
        original.pass(2 * DELAY_MS);
        isRunning = false;
        original.pass(DELAY_MS);
        assertRefused(second.delete(objects), "cluster/lease/");

        original.pass(11_000);
        assertThat(settled(second.delete(objects))).isCompleted();
    }

    @Test
    void aTakeOverSparesWhatAnotherRestoredClusterReads() {
        isRunning = false;
        AsyncObjectStore second = restore("second");
        restore("third");
        original.pass(2 * DELAY_MS);

        assertRefused(second.delete(objects), "third/lease/");
        assertThat(settled(second.delete(List.of("second/a")))).isCompleted();
    }
}
