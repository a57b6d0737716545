package io.lograft.broker.remote.inspect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.remote.OldTieredHistory;
import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.format.HeldObjects;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteManifestCodec;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.remote.store.ThreadedAsyncObjectStore;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.StorageProblem;
import io.lograft.proto.v1.UnnamedKeys;
import io.lograft.proto.v1.VerifyStorageRequest;
import io.lograft.proto.v1.VerifyStorageResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies what the real uploader has stored: about a dozen objects, some of which are listed in pages. */
@Tag("slow")
final class BucketVerifierTest {
    private final TieredBroker broker =
            new TieredBroker("remote.storage.enable=true", "remote.upload.interval.ms=1000");
    private final List<VerifyStorageResponse> steps = new ArrayList<>();
    private Runnable beforeEachRequest = () -> {};
    private long requestMs;
    private long nowMs;
    private boolean isQuick;

    @BeforeEach
    void upload() {
        for (int i = 0; i < 12; i++) {
            broker.write(3);
            broker.pass(2_000);
        }
        broker.assertSwept();
        assertThat(broker.manifest().entries()).anyMatch(RemoteObject::isPage);
    }

    private void verify() throws ObjectStoreException {
        BucketVerifier verifier = new BucketVerifier(
                new ThreadedAsyncObjectStore(broker.store, this::request, new ThreadedAsyncObjectStore.Counts()),
                new BucketVerifierMetadataView(broker::image, () -> CompletableFuture.completedFuture(null)),
                () -> nowMs);
        VerifyStorageRequest.Builder request = VerifyStorageRequest.newBuilder().setQuick(isQuick);
        steps.clear();
        do {
            steps.add(verifier.verify(Optional.empty(), request.build()));
            request.setCursor(steps.getLast().getCursor());
            assertThat(steps).hasSizeLessThan(1_000);
        } while (steps.getLast().hasCursor());
    }

    private void request(Runnable call) {
        nowMs += requestMs;
        beforeEachRequest.run();
        call.run();
    }

    private List<StorageProblem> problems() {
        return steps.stream().flatMap(step -> step.getProblemsList().stream()).toList();
    }

    private List<UnnamedKeys> unnamed() {
        return steps.stream()
                .flatMap(step -> step.getUnnamedKeysList().stream())
                .toList();
    }

    private long objectCount() {
        return steps.stream().mapToLong(VerifyStorageResponse::getObjectCount).sum();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_000, 60_000})
    void eachObjectIsVerifiedOnceHoweverSlowTheStoreIs(long eachRequestMs) throws ObjectStoreException {
        requestMs = eachRequestMs;

        verify();

        assertThat(steps.size() > 1).isEqualTo(eachRequestMs > 0);
        assertThat(objectCount()).isEqualTo(broker.objects().size());
        assertThat(steps.stream().mapToLong(VerifyStorageResponse::getSizeBytes).sum())
                .isEqualTo(broker.pointer().extent().sizeBytes());
        assertThat(steps.stream()
                        .mapToInt(VerifyStorageResponse::getPartitionCount)
                        .sum())
                .isEqualTo(1);
        assertThat(problems()).isEmpty();
        assertThat(unnamed()).isEmpty();
    }

    @Test
    void aQuickVerificationRequestsManyFootersAtATimeAndEachOnce() throws ObjectStoreException {
        TieredBroker old = OldTieredHistory.brokerWith(400, 1);
        BucketVerifier verifier = new BucketVerifier(
                new ThreadedAsyncObjectStore(old.store, this::request, new ThreadedAsyncObjectStore.Counts()),
                new BucketVerifierMetadataView(old::image, () -> CompletableFuture.completedFuture(null)),
                () -> nowMs);
        Optional<TopicId> topic = Optional.of(TieredBroker.ORDERS.topic());
        VerifyStorageRequest quick =
                VerifyStorageRequest.newBuilder().setQuick(true).build();
        old.store.calls.clear();

        assertThat(verifier.verify(topic, quick).getObjectCount()).isEqualTo(400);
        assertThat(old.store.calls).filteredOn(call -> call.endsWith(".log")).hasSize(400);

        // The time is up after the first footer, when the others are under way.
        requestMs = 60_000;
        old.store.calls.clear();
        assertThat(verifier.verify(topic, quick).getObjectCount()).isEqualTo(1);
        assertThat(old.store.calls).filteredOn(call -> call.endsWith(".log")).hasSize(16);
    }

    @Test
    void everyFlippedByteOfAnObjectIsFound() throws ObjectStoreException {
        RemoteObject object = broker.objects().get(4);
        byte[] bytes = broker.store.objects.get(object.key());
        for (int at = 0; at < bytes.length; at++) {
            bytes[at] ^= 1;
            verify();
            assertThat(problems())
                    .as("byte %d", at)
                    .extracting(StorageProblem::getKey)
                    .containsExactly(object.key());
            bytes[at] ^= 1;
        }
    }

    @Test
    void everyMissingKeyIsNamedAndMakesNoOtherALeftover() throws ObjectStoreException {
        for (String key : List.copyOf(broker.store.objects.keySet())) {
            byte[] bytes = broker.store.objects.remove(key);
            verify();
            assertThat(problems())
                    .extracting(StorageProblem::getMessage)
                    .containsExactly(ObjectStoreException.missing(key).getMessage());
            assertThat(unnamed()).isEmpty();
            broker.store.objects.put(key, bytes);
        }
    }

    @Test
    void aQuickVerificationFindsWrongSizesWithOneRequestForEachObject() throws ObjectStoreException {
        List<RemoteObject> objects = broker.objects();
        broker.store.objects.compute(objects.get(0).key(), (key, bytes) -> Arrays.copyOf(bytes, 10));
        broker.store.objects.compute(objects.get(1).key(), (key, bytes) -> Arrays.copyOf(bytes, bytes.length + 1));
        broker.store.calls.clear();
        isQuick = true;

        verify();

        assertThat(problems())
                .satisfiesExactly(
                        first -> assertThat(first.getMessage()).contains("it is shorter"),
                        second -> assertThat(second.getMessage()).contains("it is longer"));
        assertThat(objectCount()).isEqualTo(objects.size() - 2);
        assertThat(broker.store.calls)
                .filteredOn(call -> call.endsWith(RemoteObjectKeys.OBJECT))
                .hasSameSizeAs(objects);
    }

    @Test
    void aManifestMustMatchItsPointerAndHaveNoGap() throws ObjectStoreException {
        RemoteManifest good = broker.manifest();
        List<RemoteObject> withGap = new ArrayList<>(good.entries());
        RemoteObject dropped = withGap.remove(1);
        Map<String, RemoteManifest> wrong = Map.of(
                "it lists no object for the offsets " + dropped.baseOffset() + " to " + (dropped.nextOffset() - 1),
                new RemoteManifest(
                        good.id(), good.generation(), good.topic(), good.extent(), 0, withGap, HeldObjects.NONE),
                "it describes generation 1 ",
                new RemoteManifest(good.id(), 1, good.topic(), good.extent(), 0, good.entries(), HeldObjects.NONE));

        for (Map.Entry<String, RemoteManifest> fault : wrong.entrySet()) {
            broker.store.objects.put(broker.pointer().manifestKey(), RemoteManifestCodec.encode(fault.getValue()));
            verify();
            assertThat(problems())
                    .singleElement()
                    .extracting(StorageProblem::getMessage)
                    .asString()
                    .contains(fault.getKey());
        }
    }

    static IntStream requests() {
        return IntStream.range(0, 30);
    }

    @ParameterizedTest
    @MethodSource("requests")
    void uploadsAndExpiryBeforeAnyRequestRaiseNoAlarm(int requestsBefore) throws ObjectStoreException {
        int[] count = {0};
        beforeEachRequest = () -> {
            if (count[0]++ == requestsBefore) {
                broker.write(5);
                broker.deleteRecords(25);
                broker.assertSwept();
            }
        };

        verify();

        assertThat(count[0]).isGreaterThan(requestsBefore);
        assertThat(problems()).isEmpty();
        assertThat(unnamed()).isEmpty();
    }

    @Test
    void aMissingObjectIsFoundWhileTheManifestKeepsChanging() throws ObjectStoreException {
        String key = broker.objects().get(1).key();
        broker.store.objects.remove(key);
        beforeEachRequest = () -> {
            assertThat(broker.log().logEndOffset()).as("the verification ends").isLessThan(200);
            broker.write(1);
            broker.pass(2_000);
        };

        verify();

        assertThat(problems()).extracting(StorageProblem::getKey).containsExactly(key);
        assertThat(unnamed()).isEmpty();
    }

    @Test
    void leftoversAndUnknownTopicsAreReportedAndKept() throws ObjectStoreException {
        RemoteObjectKeys own = new RemoteObjectKeys(RemoteObjectKeys.ofPartition("cluster", TieredBroker.ORDERS), 0);
        String leftover =
                own.key(RemoteObjectKeys.OBJECT, broker.objects().get(4).baseOffset(), 7);
        String underWay =
                own.key(RemoteObjectKeys.OBJECT, broker.pointer().extent().endOffset(), 7);
        String unknown = RemoteObjectKeys.ofTopic("cluster", new TopicId(9, 9)) + "0/anything";
        List.of(leftover, underWay, unknown, "cluster/backup/newest", "other" + unknown)
                .forEach(key -> broker.store.objects.put(key, new byte[5]));
        Map<String, byte[]> before = new TreeMap<>(broker.store.objects);

        verify();

        assertThat(unnamed())
                .extracting(keys -> keys.getTopic() + ": " + keys.getKeyCount() + " " + keys.getFirstKey())
                .containsExactly("orders: 1 " + leftover, ": 1 " + unknown);
        assertThat(problems()).isEmpty();
        assertThat(broker.store.objects).isEqualTo(before);
    }

    @Test
    void aDeletedTopicIsVerifiedWhileItCanBeRestored() throws ObjectStoreException {
        broker.store.objects.remove(broker.objects().getFirst().key());
        broker.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));

        verify();
        assertThat(problems()).extracting(StorageProblem::getTopic).containsExactly("orders (deleted)");

        broker.store.refuses = call -> call.startsWith("delete");
        broker.pass(30_000);
        verify();
        assertThat(problems()).isEmpty();
        assertThat(unnamed()).isEmpty();
    }

    @Test
    void anEarlierLeadersPagesOfPagesAreNoLeftovers() throws ObjectStoreException {
        broker.write(200);
        broker.reelect();
        broker.assertSwept();
        broker.reelect();

        verify();

        assertThat(broker.store.objects.keySet().stream().filter(key -> key.endsWith(".page")))
                .hasSizeGreaterThan((int) broker.manifest().entries().stream()
                        .filter(RemoteObject::isPage)
                        .count());
        assertThat(problems()).isEmpty();
        assertThat(unnamed()).isEmpty();
    }

    @Test
    void anEarlierLeadersReplacedManifestsAreNoLeftovers() throws ObjectStoreException {
        String replaced = broker.pointer().manifestKey();
        broker.store.refuses = call -> call.startsWith("delete");
        broker.write(3);
        broker.pass(2_000);
        broker.reelect();
        String uncommitted = new RemoteObjectKeys(RemoteObjectKeys.ofPartition("cluster", TieredBroker.ORDERS), 0)
                .key(RemoteObjectKeys.MANIFEST, broker.pointer().generation() + 1, 7);
        broker.store.objects.put(uncommitted, new byte[5]);

        verify();

        assertThat(broker.store.objects).containsKey(replaced);
        assertThat(unnamed())
                .extracting(keys -> keys.getKeyCount() + " " + keys.getFirstKey())
                .containsExactly("1 " + uncommitted);
    }

    @Test
    void aStoreThatFailsIsNoDamage() {
        broker.store.refuses = call -> call.endsWith(RemoteObjectKeys.OBJECT);

        assertThatThrownBy(this::verify)
                .isInstanceOf(ObjectStoreException.class)
                .hasMessageContaining("no answer");
    }
}
