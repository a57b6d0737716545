package io.lograft.it.faults;

import static io.lograft.it.faults.FaultSoak.HEALING_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.broker.remote.ComputedHistory;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteManifestCodec;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.remote.S3Server;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A tiered topic that is old when a test begins. Its offsets cross 2^32, and its objects are a {@link ComputedHistory}.
 * A real store takes too long for the objects of years, so each page has only two. That gives the manifest as many pages
 * as a year does.
 */
record AgedTopic(ClusterProcesses brokers, S3Server bucket, Operator operator) {
    private static final String NAME = "aged";
    private static final int OBJECTS = 600;
    private static final long START = (1L << 32) - OBJECTS / 2;
    private static final long END = START + OBJECTS;

    /** Creates the topic, and restarts all brokers twice for it. No other topic may have records yet. */
    void create(Lograft admin) throws IOException, ObjectStoreException {
        operator.runs("topic create " + NAME + " --partitions 1 --replicas 3 --config retention.ms=-1");
        Eventually.holds(
                HEALING_MAX, NAME + " has its replicas", () -> segments().size() == 3);
        brokers.stop(brokers.ids());
        beginLogsAtStart();
        restart(admin);

        // The brokers upload these offsets, so that the metadata has a pointer to a manifest that ends where it should.
        operator.runs("topic alter " + NAME + " --config remote.storage.enable=true --config local.retention.ms=1000"
                + " --config remote.upload.interval.ms=1000");
        operator.pipes("x\n".repeat(OBJECTS), "produce " + NAME);
        awaitOnlyRemoteBelow(END);
        String prefix = prefix(admin);
        brokers.stop(brokers.ids());
        replaceObjects(prefix);
        restart(admin);

        // The next upload gives the pointer the size and the times of the history.
        operator.pipes("x\n", "produce " + NAME);
        awaitOnlyRemoteBelow(END + 1);
    }

    private void restart(Lograft admin) {
        brokers.restart(brokers.ids());
        Faults.awaitHealth(admin, HEALING_MAX);
    }

    private void beginLogsAtStart() throws IOException {
        for (Path segment : segments()) {
            Path replica = segment.getParent();
            for (Path file : files(replica)) {
                if (file.getFileName().toString().startsWith("0")) {
                    Files.delete(file);
                }
            }
            Files.createFile(replica.resolve(segmentName(START)));
            RecordedOffsets.change(
                    replica.getParent(),
                    known -> new InventoryEntry.Offsets(known.recoveryPoint(), known.highWatermark(), -1));
        }
    }

    private void awaitOnlyRemoteBelow(long offset) {
        Eventually.holds(HEALING_MAX, NAME + " is uploaded, and has left the disks", () -> {
            List<Path> segments = segments();
            return segments.size() == 3 && segments.stream().allMatch(file -> file.endsWith(segmentName(offset)));
        });
    }

    private void replaceObjects(String prefix) throws ObjectStoreException {
        try (ObjectStore store = bucket.store()) {
            List<String> uploaded = keys(store, prefix);
            String manifestKey = newestManifest(uploaded);
            RemoteManifest real = RemoteManifestCodec.decode(manifestKey, store.get(manifestKey));
            RemoteObjectKeys keys = new RemoteObjectKeys(
                    prefix, real.extent().epochs().getLast().epoch());
            ComputedHistory history = new ComputedHistory(keys, START, OBJECTS, 2, System.currentTimeMillis());
            store.delete(uploaded);
            for (ObjectStore.Listed listed : history.listAfter("").toList()) {
                store.put(
                        listed.key(),
                        List.of(ByteBuffer.wrap(history.get(listed.key()).orElseThrow())));
            }
            byte[] manifest = RemoteManifestCodec.encode(history.manifest(real.id(), real.generation(), real.topic()));
            store.put(manifestKey, List.of(ByteBuffer.wrap(manifest)));
        }
    }

    /** Requires that an upload makes the manifest small, and that a reader gets the whole history. */
    String audit(Lograft cluster) {
        operator.pipes("x\n", "produce " + NAME);
        String prefix = prefix(cluster);
        Eventually.holds(HEALING_MAX, "the manifest of " + NAME + " has a page of pages", () -> {
            try (ObjectStore store = bucket.store()) {
                String key = newestManifest(keys(store, prefix));
                return RemoteManifestCodec.decode(key, store.get(key)).entries().stream()
                        .anyMatch(RemoteObject::isPageOfPages);
            }
        });

        List<ConsumerRecord> records = new ArrayList<>();
        try (Consumer consumer = cluster.consumer()) {
            consumer.assign(List.of(new TopicPartition(NAME, 0)));
            consumer.seekToBeginning();
            Eventually.holds(HEALING_MAX, "a reader comes to the end of " + NAME, () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(records::add);
                return records.size() > OBJECTS;
            });
        }
        assertThat(records.subList(0, OBJECTS))
                .allMatch(record -> ByteBuffer.wrap(record.value()).getLong() == record.offset())
                .map(ConsumerRecord::offset)
                .isEqualTo(LongStream.range(START, END).boxed().toList());
        return "all %d old objects from offset %d on are read through a page of pages".formatted(OBJECTS, START);
    }

    private static String prefix(Lograft cluster) {
        return RemoteObjectKeys.ofTopic(
                        cluster.admin().describeCluster().clusterId(),
                        cluster.admin().describeTopics(List.of(NAME)).getFirst().id())
                + "0/";
    }

    /** One listing has all keys of the partition. */
    private static List<String> keys(ObjectStore store, String prefix) throws ObjectStoreException {
        return store.list(prefix, "").stream().map(ObjectStore.Listed::key).toList();
    }

    private static String newestManifest(List<String> keys) {
        return keys.reversed().stream()
                .filter(key -> key.endsWith(RemoteObjectKeys.MANIFEST))
                .findFirst()
                .orElseThrow();
    }

    private List<Path> segments() throws IOException {
        List<Path> segments = new ArrayList<>();
        for (int id : brokers.ids()) {
            Path replica = brokers.logDirectory(id).resolve(NAME + "-0");
            if (Files.isDirectory(replica)) {
                segments.addAll(files(replica));
            }
        }
        return segments.stream()
                .filter(file -> file.toString().endsWith(".log"))
                .toList();
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private static String segmentName(long baseOffset) {
        return "%020d.log".formatted(baseOffset);
    }
}
