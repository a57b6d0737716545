package io.lograft.client;

import io.lograft.proto.v1.CheckStorageRequest;
import io.lograft.proto.v1.DescribeStorageRequest;
import io.lograft.proto.v1.RemoteStorageServiceGrpc;
import io.lograft.proto.v1.VerifyStorageRequest;
import io.lograft.proto.v1.VerifyStorageResponse;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * Admin API that describes, checks and verifies the remote storage of tiered topics.
 *
 * <pre>{@code
 * StorageStatus.Topic orders = cluster.admin().storage().status("orders").topics().getFirst();
 * orders.partitions().forEach(partition -> System.out.println("uploaded up to " + partition.remote().end()));
 * }</pre>
 *
 * <p>Thread-safe and stateless; it need not be closed. All methods block, and throw {@link LograftException}.
 */
public final class StorageAdmin {
    private static final Duration CHECK_TIME = Duration.ofMinutes(2);

    /** A step takes five seconds, unless a few requests to the store are very slow. */
    private static final Duration STEP_TIME = Duration.ofMinutes(4);

    private static final int STEP_ATTEMPTS = 3;

    private final AdminCalls calls;

    StorageAdmin(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * Returns the status of the brokers, and of all topics that use remote storage. Needs permission to describe the
     * cluster.
     */
    public StorageStatus status() {
        return status("");
    }

    /**
     * Returns the status for one topic, and for deleted topics with its name. A topic without remote storage is not
     * listed.
     */
    public StorageStatus status(String topic) {
        return describe(DescribeStorageRequest.newBuilder().setTopic(topic));
    }

    /** Returns the status of the brokers only, which is cheap. Lists no broker if the cluster has no remote storage. */
    public StorageStatus statusOfBrokers() {
        return describe(DescribeStorageRequest.newBuilder().setBrokersOnly(true));
    }

    private StorageStatus describe(DescribeStorageRequest.Builder request) {
        return RemoteStorageProtoConverter.status(
                calls.callAndWait(RemoteStorageServiceGrpc.getDescribeStorageMethod(), request.build()));
    }

    /** Makes each live broker write, read, list and delete a small object. Needs permission to alter the cluster. */
    public StorageCheck check() {
        return AdminCalls.join(calls.callLongRunning(
                AdminCalls.idempotent(
                        RemoteStorageServiceGrpc.getCheckStorageMethod(), CheckStorageRequest.getDefaultInstance()),
                CHECK_TIME,
                RemoteStorageProtoConverter::check));
    }

    /**
     * Compares the store's contents with the metadata, and changes nothing. It takes as long as the downloads, while
     * clients and uploads continue. Needs permission to alter the cluster, because downloads may cost money.
     *
     * @param topic empty for all topics, including deleted ones that can be restored
     * @param progress gets the findings so far, about every five seconds
     */
    public StorageVerification verify(
            String topic, StorageVerification.Depth depth, java.util.function.Consumer<StorageVerification> progress) {
        VerifyStorageRequest.Builder request =
                VerifyStorageRequest.newBuilder().setTopic(topic).setQuick(depth == StorageVerification.Depth.QUICK);
        StorageVerification found = new StorageVerification(0, 0, 0, 0, List.of(), List.of(), 0);
        while (true) {
            VerifyStorageResponse reply = step(request.build());
            found = RemoteStorageProtoConverter.sum(found, reply);
            if (!reply.hasCursor()) {
                return found;
            }
            progress.accept(found);
            request.setCursor(reply.getCursor());
        }
    }

    /** Runs one verification step with retries, so that one failed request to the store does not end hours of work. */
    private VerifyStorageResponse step(VerifyStorageRequest request) {
        for (int attempt = 1; ; attempt++) {
            try {
                return AdminCalls.join(calls.callLongRunning(
                        AdminCalls.idempotent(RemoteStorageServiceGrpc.getVerifyStorageMethod(), request),
                        STEP_TIME,
                        Function.identity()));
            } catch (LograftException failed) {
                if (attempt == STEP_ATTEMPTS
                        || !request.hasCursor()
                        || !failed.code().isRetriable()) {
                    throw failed;
                }
            }
        }
    }
}
