package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How far {@link RestoreVerificationTask} has come. It is stored in the bucket as the name of a key, so that any broker
 * can show it and continue: {@code CLUSTER/restored/verified.PARTITIONS.LOST.NEXT}.
 *
 * @param partitionCount how many partitions are verified
 * @param lostCount how many objects and pages are missing in those
 * @param next the partitions from this one on are not verified yet; empty once all are
 */
record RestoreVerificationProgress(int partitionCount, long lostCount, Optional<PartitionId> next) {
    static final RestoreVerificationProgress START =
            new RestoreVerificationProgress(0, 0, Optional.of(new PartitionId(new TopicId(0, 0), 0)));

    private static final Pattern KEY =
            Pattern.compile(".*/verified\\.(\\d{1,9})\\.(\\d{1,18})\\.(?:all|(\\p{XDigit}{32})-(\\d{1,9}))");

    /** Returns the furthest stored progress, or empty if the cluster's restore has left nothing to verify. */
    static Optional<RestoreVerificationProgress> read(AsyncObjectStore store, String clusterId) {
        return await(store.listAll(RestoreNumberAllocator.prefix(clusterId))).stream()
                .flatMap(listed -> parse(listed.key()).stream())
                .max(Comparator.comparing(RestoreVerificationProgress::isComplete)
                        .thenComparingInt(RestoreVerificationProgress::partitionCount));
    }

    private static Optional<RestoreVerificationProgress> parse(String key) {
        Matcher parts = KEY.matcher(key);
        if (!parts.matches()) {
            return Optional.empty();
        }
        Optional<PartitionId> next = Optional.ofNullable(parts.group(3))
                .map(topic -> new PartitionId(TopicId.parse(topic), Integer.parseInt(parts.group(4))));
        return Optional.of(new RestoreVerificationProgress(
                Integer.parseInt(parts.group(1)), Long.parseLong(parts.group(2)), next));
    }

    void save(AsyncObjectStore store, String clusterId) {
        await(store.put(key(clusterId), List.of(ByteBuffer.allocate(1))));
    }

    String key(String clusterId) {
        return RestoreNumberAllocator.prefix(clusterId) + "verified." + partitionCount + "." + lostCount + "."
                + next.map(id -> id.topic() + "-" + id.partition()).orElse("all");
    }

    boolean isComplete() {
        return next.isEmpty();
    }

    /** Returns the partitions that have yet to be verified, ascending. */
    List<PartitionId> remaining(ClusterImage image) {
        return image.remote().logs().stream()
                .map(pointer -> pointer.id())
                .filter(id -> next.filter(first -> id.compareTo(first) >= 0).isPresent())
                .filter(id -> RestoreVerificationTask.tierOf(image, id).isPresent())
                .sorted()
                .toList();
    }

    /** Returns a sentence for the operator. */
    String describe(ClusterImage image) {
        String extent = isComplete()
                ? "all partitions"
                : partitionCount + " of "
                        + Amount.of(partitionCount + (long) remaining(image).size(), "partition");
        return "the old objects of " + extent + " are verified, and "
                + (lostCount == 0
                        ? "none is missing"
                        : Amount.present(lostCount, "object")
                                + " missing; the brokers' logs name them, and so does: lograft storage verify --quick");
    }
}
