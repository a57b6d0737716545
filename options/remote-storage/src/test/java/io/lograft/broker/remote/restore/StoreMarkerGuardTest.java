package io.lograft.broker.remote.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.store.DirectoryObjectStore;
import io.lograft.broker.remote.store.MemoryStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store that is not the cluster's is neither written to, nor taken for one that has lost its objects. */
final class StoreMarkerGuardTest {
    private static final List<ByteBuffer> BYTE = List.of(ByteBuffer.allocate(1));
    private static final String URL = "s3://bucket";

    private final TieredBroker cluster = RestoreRig.tiered();
    private final MemoryStore other = new MemoryStore();

    @Test
    void brokersThatShareNoStoreAreFoundBeforeTheFirstUpload() {
        guard(cluster.store, URL).put("cluster/backup/a", BYTE);

        assertRefused(guard(other, URL));
        assertRefused(guard(other, "s3://mistyped"));
        assertThat(other.objects).isEmpty();
        guard(cluster.store, "s3://alias").put("cluster/b", BYTE);
        MetadataRecord marker = cluster.image().remote().marker().orElseThrow();
        assertThat(MetadataRecordCodec.fromBytes(MetadataRecordCodec.toBytes(marker)))
                .isEqualTo(marker);
    }

    @Test
    void ofTwoBrokersThatBeginAtOnceOnlyOneUploads() {
        ObjectStore late = new StoreMarkerGuard(other, user(URL), cluster::image, command -> {
            guard(cluster.store, URL).put("cluster/a", BYTE);
            return submit(command);
        });

        assertRefused(late);
        assertThat(other.objects).doesNotContainKey("cluster/new");
    }

    @Test
    void nothingIsUploadedWhileTheControllerHasNotNamedTheMarker() {
        ObjectStore store = new StoreMarkerGuard(
                other,
                user(URL),
                cluster::image,
                command ->
                        CompletableFuture.completedFuture(MetadataCommandReply.refused(ErrorCode.UNAVAILABLE, "away")));

        for (int attempt = 0; attempt < 3; attempt++) {
            assertThatThrownBy(() -> store.put("cluster/a", BYTE)).hasMessageContaining("away");
        }
        assertThat(other.objects).hasSize(1).doesNotContainKey("cluster/a");
    }

    @Test
    void theUrlCanBeCorrectedUntilATopicUsesTheStore() {
        cluster.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        cluster.pass(120_000);
        guard(other, "s3://mistyped").put("cluster/backup/a", BYTE);

        assertRefused(guard(new MemoryStore(), "s3://mistyped"));
        guard(cluster.store, URL).put("cluster/backup/a", BYTE);

        assertThat(cluster.image().remote().marker().orElseThrow().url()).isEqualTo(URL);
    }

    @Test
    void aBrokerWithAMistypedUrlDoesNotReplaceTheMarkerOfAnother() {
        cluster.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        cluster.pass(120_000);
        guard(cluster.store, URL).put("cluster/backup/a", BYTE);

        assertRefused(guard(other, new StoreMarkerGuard.User(new BrokerId(3), "s3://mistyped", false)));

        assertThat(cluster.image().remote().marker().orElseThrow().url()).isEqualTo(URL);
    }

    @Test
    void theMarkerOfABrokerThatHasLeftCanBeReplacedUntilATopicUsesTheStore() {
        cluster.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        cluster.pass(120_000);
        guard(other, new StoreMarkerGuard.User(new BrokerId(99), "s3://mistyped", false))
                .put("cluster/backup/a", BYTE);

        guard(cluster.store, URL).put("cluster/backup/a", BYTE);

        assertThat(cluster.image().remote().marker().orElseThrow().url()).isEqualTo(URL);
    }

    @Test
    void aDirectoryWithOnlyBackupsOfAnEarlierVersionIsRefusedWhileItIsEmpty(@TempDir Path parent) throws IOException {
        cluster.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        cluster.pass(120_000);
        Path root = Files.createDirectory(parent.resolve("store"));
        Files.writeString(parent.resolve(".remote-storage"), root.toString());
        DirectoryObjectStore directory = new DirectoryObjectStore(root);
        ObjectStore store = guard(
                directory, new StoreMarkerGuard.User(RestoreRig.SELF, "file://" + root, directory.isNamedIn(parent)));

        assertRefused(store);
        assertThat(root).isEmptyDirectory();

        Files.createFile(root.resolve("any"));
        store.put("cluster/a", BYTE);
        assertThat(root.resolve(markerKey())).exists();
        assertThat(new DirectoryObjectStore(parent.resolve("another")).isNamedIn(parent))
                .isFalse();
    }

    @Test
    void aBucketOfAnEarlierVersionGetsItsMarkerAndAnotherDoesNot() {
        RestoreRig.upload(cluster, 10);

        assertRefused(guard(other, URL));
        guard(cluster.store, URL).put("cluster/a", BYTE);

        assertThat(other.objects).isEmpty();
        assertThat(cluster.store.objects).containsKey(markerKey());
    }

    @Test
    void belowItsMetadataVersionTheUploadsStandInForTheMarker() {
        RestoreRig.upload(cluster, 10);
        ClusterImage older = cluster.image()
                .apply(
                        cluster.image().index() + 1,
                        List.of(new MetadataRecord.ClusterRecord(
                                "cluster", Feature.STORE_MARKER.version() - 1, false, false)));

        assertRefused(new StoreMarkerGuard(other, user(URL), () -> older, this::submit));
        new StoreMarkerGuard(cluster.store, user(URL), () -> older, this::submit).put("cluster/a", BYTE);

        assertThat(cluster.image().remote().marker()).isEmpty();
    }

    @Test
    void aBucketIsLookedUpOnceAndAnEmptyObjectReplacesALostMarker() {
        guard(cluster.store, URL).put("cluster/a", BYTE);
        other.put(markerKey(), List.of());
        ObjectStore store = guard(other, URL);

        store.put("cluster/a", BYTE);
        store.put("cluster/b", BYTE);

        assertThat(other.calls).containsOnlyOnce("get " + markerKey());
        assertThatThrownBy(() -> store.get("cluster/lost")).matches(ObjectStoreException::isLoss);
    }

    @Test
    void aDirectoryIsRefusedWhileItsDiskIsNotMounted(@TempDir Path parent) throws IOException {
        Path root = Files.createDirectory(parent.resolve("store"));
        ObjectStore store = guard(new DirectoryObjectStore(root), "file://" + root);
        store.put("cluster/a", BYTE);

        Path disk = Files.move(root, parent.resolve("disk"));
        Files.createDirectory(root);
        assertRefused(store);
        assertThat(root).isEmptyDirectory();

        Files.delete(root);
        Files.move(disk, root);
        assertThat(store.get("cluster/a")).hasSize(1);
        store.put("cluster/b", BYTE);
    }

    private ObjectStore guard(ObjectStore store, String url) {
        return guard(store, user(url));
    }

    private ObjectStore guard(ObjectStore store, StoreMarkerGuard.User user) {
        return new StoreMarkerGuard(store, user, cluster::image, this::submit);
    }

    private static StoreMarkerGuard.User user(String url) {
        return new StoreMarkerGuard.User(RestoreRig.SELF, url, false);
    }

    private CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        return CompletableFuture.completedFuture(
                cluster.submit(MetadataCommandCodec.fromBytes(MetadataCommandCodec.toBytes(command))));
    }

    private String markerKey() {
        return cluster.image().remote().marker().orElseThrow().objectKey();
    }

    private static void assertRefused(ObjectStore store) {
        List<Runnable> calls = List.of(
                () -> store.put("cluster/new", BYTE),
                () -> store.get("cluster/a"),
                () -> store.list("cluster/", ""),
                () -> store.delete(List.of("cluster/a")));
        for (Runnable call : calls) {
            assertThatThrownBy(call::run)
                    .hasMessageContaining("is not this cluster's remote storage")
                    .matches(failure -> !ObjectStoreException.isLoss(failure));
        }
    }
}
