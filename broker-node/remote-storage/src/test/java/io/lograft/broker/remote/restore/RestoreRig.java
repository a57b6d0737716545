package io.lograft.broker.remote.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.backup.BackupContext;
import io.lograft.broker.remote.backup.Backups;
import io.lograft.broker.remote.store.StoreCalls;
import io.lograft.broker.remote.store.ThreadedStoreCalls;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** Joins backups and restores to a {@link TieredBroker}. All runs on the test's thread. */
final class RestoreRig {
    static final BrokerId SELF = new BrokerId(1);

    private RestoreRig() {}

    static TieredBroker tiered() {
        return new TieredBroker(
                "remote.storage.enable=true", "local.retention.bytes=1", "remote.upload.interval.ms=1000");
    }

    static void upload(TieredBroker broker, int count) {
        broker.write(count);
        broker.pass(4_000);
    }

    static List<String> keys(TieredBroker broker, String prefix, String suffix) {
        return broker.store.objects.keySet().stream()
                .filter(key -> key.startsWith(prefix) && key.endsWith(suffix))
                .toList();
    }

    static BucketReader bucket(TieredBroker broker) {
        return new BucketReader(calls(broker));
    }

    private static StoreCalls calls(TieredBroker broker) {
        return new ThreadedStoreCalls(broker.store, Runnable::run, new ThreadedStoreCalls.Counts());
    }

    static RestoreContext context(TieredBroker broker) {
        return new RestoreContext(
                broker::image,
                command -> broker.dropsCommand.test(command)
                        ? CompletableFuture.failedFuture(new RestoreException("the broker has died"))
                        : CompletableFuture.completedFuture(broker.submit(command)),
                BucketReader.patient(calls(broker), RestoreContext.pauses(broker.loop(), Runnable::run)),
                broker.loop(),
                Runnable::run,
                new Random(broker.nowMs())::nextLong);
    }

    /** Lets time pass until a restore has its result. */
    static <T> T outcome(TieredBroker broker, CompletableFuture<T> restore) {
        for (int turns = 0; turns < 1_000 && !restore.isDone(); turns++) {
            broker.pass(100);
        }
        assertThat(restore).isDone();
        return RestoreException.await(restore);
    }

    static BackupContext backupContext(TieredBroker broker) {
        return new BackupContext(SELF, broker::image, calls(broker), broker.loop(), Runnable::run);
    }

    /** Saves whatever the list holds, each second. */
    static Backups backUp(TieredBroker broker, List<Backups.ShardOffsets> shards) {
        Backups backups = new Backups(
                backupContext(broker),
                () -> CompletableFuture.completedFuture(List.copyOf(shards)),
                partitions -> CompletableFuture.completedFuture(Map.of()));
        backups.start(1_000);
        return backups;
    }
}
