package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.TestTasks.inTask;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.backup.BackupContext;
import io.lograft.broker.remote.backup.ClusterBackupRuntime;
import io.lograft.broker.remote.backup.ClusterStateBackupStep;
import io.lograft.broker.remote.backup.CoordinatorOffsetSource;
import io.lograft.broker.remote.backup.CoordinatorOffsetSource.OffsetsPage;
import io.lograft.broker.remote.backup.GroupOffsetsForBackup;
import io.lograft.broker.remote.backup.MetadataBackupWriter;
import io.lograft.broker.remote.backup.RestorePointQueryHandler;
import io.lograft.broker.remote.backup.RestorePointWriter;
import io.lograft.broker.remote.backup.SchemaBackupWriter;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.format.RestorePoint;
import io.lograft.broker.remote.format.SchemaRegistryBackupFile;
import io.lograft.broker.remote.point.RestorePointBuilder.GroupRange;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.SpillBuffer;
import io.lograft.broker.remote.store.ThreadedAsyncObjectStore;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.model.BrokerId;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;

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

    /** Returns the keys and bytes of the backups in the bucket, and the requests for them that a step makes. */
    static Map<String, Long> backupCosts(TieredBroker broker, Runnable step) {
        String prefix = BackupObjectKeys.ofCluster("cluster");
        broker.store.calls.clear();
        step.run();
        List<String> keys = keys(broker, prefix, "");
        return Map.of(
                "keys",
                (long) keys.size(),
                "tens of bytes",
                keys.stream()
                                .mapToLong(key -> broker.store.objects.get(key).length)
                                .sum()
                        / 10,
                "requests",
                broker.store.calls.stream()
                        .filter(call -> call.contains(prefix))
                        .count());
    }

    static RestoreBucketLister bucket(TieredBroker broker) {
        return new RestoreBucketLister(calls(broker));
    }

    private static AsyncObjectStore calls(TieredBroker broker) {
        return new ThreadedAsyncObjectStore(broker.store, Runnable::run, new ThreadedAsyncObjectStore.Counts());
    }

    static RestoreContext context(TieredBroker broker) {
        return new RestoreContext(
                broker::image,
                command -> broker.dropsCommand.test(command)
                        ? CompletableFuture.failedFuture(RestoreFailures.failed("the broker has died"))
                        : CompletableFuture.completedFuture(broker.submit(command)),
                RestoreBucketLister.retrying(calls(broker), broker.loop()::delay),
                broker.loop(),
                new Random(broker.nowMs())::nextLong);
    }

    /** Lets time pass until a restore has its result. */
    static <T> T outcome(TieredBroker broker, CompletableFuture<T> restore) {
        broker.settle();
        for (int turns = 0; turns < 1_000 && !restore.isDone(); turns++) {
            broker.pass(100);
        }
        assertThat(restore).isDone();
        try {
            return restore.join();
        } catch (CompletionException failed) {
            throw RestoreFailures.of(failed).orElseThrow(() -> failed);
        }
    }

    /** Leaves out the note on groups without an offset, which every restore has. */
    static List<String> findings(List<String> notes) {
        return notes.stream()
                .filter(note -> !note.endsWith(GroupSettingTable.EARLIEST_RESET.key()))
                .toList();
    }

    static LoadedClusterBackup backupOf(TieredBroker broker, String clusterId) {
        return inTask(() -> LoadedClusterBackup.read(bucket(broker), clusterId));
    }

    static BackupContext backupContext(TieredBroker broker) {
        return new BackupContext(
                SELF, broker::image, calls(broker), broker.loop(), Runnable::run, broker.newTaskRunner());
    }

    /** Saves the metadata as they change, and one restore point with these offsets. */
    static void backUp(TieredBroker broker, List<GroupOffsetsForBackup> shards) {
        new MetadataBackupWriter(backupContext(broker)).start();
        Function<BackupObjectKeys, List<BackedUpGroupOffset>> ofKind = kind -> shards.stream()
                .filter(shard -> shard.kind() == kind)
                .flatMap(shard -> shard.offsets().stream())
                .toList();
        save(
                broker,
                new RestorePoint(
                        ofKind.apply(BackupObjectKeys.GROUPS),
                        ofKind.apply(BackupObjectKeys.QUEUES),
                        new TreeMap<>(),
                        new TreeMap<>()));
    }

    static void save(TieredBroker broker, RestorePoint point) {
        String directory = BackupObjectKeys.POINTS.prefix(broker.image().clusterId());
        broker.store.objects.put(
                new BackupObjectKeys.Version(directory, broker.image().index(), broker.wallMs()).key(), point.encode());
    }

    /** Stands in for coordinators that have these shards. Each page has the offsets of up to a hundred groups. */
    static CoordinatorOffsetSource coordinators(Supplier<CompletableFuture<List<GroupOffsetsForBackup>>> shards) {
        return new CoordinatorOffsetSource() {
            @Override
            public CompletableFuture<Optional<OffsetsPage>> groups(int partition, GroupRange range) {
                return ofKind(BackupObjectKeys.GROUPS)
                        .thenApply(all -> all.stream()
                                .filter(shard -> shard.partition() == partition)
                                .findFirst()
                                .map(shard -> pageOf(shard, range)));
            }

            @Override
            public CompletableFuture<List<GroupOffsetsForBackup>> queues() {
                return ofKind(BackupObjectKeys.QUEUES);
            }

            private CompletableFuture<List<GroupOffsetsForBackup>> ofKind(BackupObjectKeys kind) {
                return shards.get()
                        .thenApply(all -> all.stream()
                                .filter(shard -> shard.kind() == kind)
                                .toList());
            }
        };
    }

    private static OffsetsPage pageOf(GroupOffsetsForBackup shard, GroupRange range) {
        var rest = BackedUpGroupOffset.byGroup(shard.offsets()).tailMap(range.fromGroup());
        List<BackedUpGroupOffset> offsets =
                rest.values().stream().limit(100).flatMap(List::stream).toList();
        return new OffsetsPage(
                new GroupOffsetsForBackup(
                        shard.kind(), shard.partition(), shard.leaderEpoch(), offsets, shard.pending()),
                rest.keySet().stream().skip(100).findFirst());
    }

    /** Of a registry without schemas. */
    static ClusterStateBackupStep schemas(BackupContext context, Supplier<CompletableFuture<?>> catchUp) {
        return new SchemaBackupWriter<SchemaRegistryBackupFile>(context, Optional::empty, catchUp, state -> state);
    }

    /** Starts the backups of a cluster without groups, with one restore point a day. */
    static ClusterBackupRuntime startBackups(TieredBroker broker) {
        BackupContext context = backupContext(broker);
        RestorePointQueryHandler leader = new RestorePointQueryHandler(
                broker::image,
                coordinators(() -> CompletableFuture.completedFuture(List.of())),
                broker.offsets(),
                broker.registry(),
                broker.uploads());
        ClusterBackupRuntime backups = new ClusterBackupRuntime(
                context,
                new RestorePointWriter.PointSources(
                        () -> CompletableFuture.completedFuture(null),
                        (id, asked) -> leader.handle(asked),
                        schemas(context, () -> CompletableFuture.completedFuture(null)),
                        () -> new SpillBuffer(List::of)),
                86_400_000);
        backups.start();
        return backups;
    }

    /** Puts the offset backups of this name from {@code legacy-offset-backups.txt} into the bucket. */
    static void putLegacyBackups(TieredBroker broker, String name) {
        try (InputStream in = RestoreRig.class.getResourceAsStream("/legacy-offset-backups.txt")) {
            List<String[]> objects = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split(" "))
                    .filter(words -> words[0].equals(name))
                    .toList();
            assertThat(objects).isNotEmpty();
            objects.forEach(words ->
                    broker.store.objects.put(words[1], Base64.getDecoder().decode(words[2])));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
