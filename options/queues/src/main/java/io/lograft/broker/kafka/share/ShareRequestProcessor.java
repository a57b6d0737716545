package io.lograft.broker.kafka.share;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.share.ShareSessionCache.Rejected;
import io.lograft.broker.queue.QueueAcquireRequest;
import io.lograft.broker.queue.QueueAcquireResult;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.WorkerIsolation;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Processes one ShareFetch or ShareAcknowledge request: authorizes it, applies its acknowledgements, and acquires
 * records. The acknowledgements and then the fetch are passed to the member's queue session immediately, so records
 * that a request releases can be delivered again in its own response.
 */
final class ShareRequestProcessor {
    /** A session keeps unknown partitions, as this broker's metadata may be behind the client's. */
    private static final int UNKNOWN_PARTITIONS_MAX = 1_000;

    private final ShareFetchAndAckHandlers.Environment environment;
    private final ShareSessionCache sessions;
    private final KafkaRequestContext call;
    private final ShareSessionRequest shareRequest;
    private final Map<TopicId, Optional<Failure>> denials = new HashMap<>();
    private ShareSession session;

    /**
     * The result of a request, by partition.
     *
     * @param rejection of the request as a whole; the rest is empty then
     */
    record Outcome(
            Optional<Rejected> rejection,
            Map<PartitionId, QueueSettleResult> settled,
            List<QueueAcquireResult> acquired) {
        static CompletableFuture<Outcome> of(Rejected rejection) {
            return CompletableFuture.completedFuture(new Outcome(Optional.of(rejection), Map.of(), List.of()));
        }
    }

    ShareRequestProcessor(
            ShareFetchAndAckHandlers.Environment environment,
            ShareSessionCache sessions,
            KafkaRequestContext call,
            ShareSessionRequest shareRequest) {
        this.environment = environment;
        this.sessions = sessions;
        this.call = call;
        this.shareRequest = shareRequest;
    }

    CompletableFuture<Outcome> acknowledge() {
        Optional<Rejected> rejection = enter(
                shareRequest.epoch() == ShareSessionCache.OPENING
                        ? Optional.of(
                                new Rejected(Errors.INVALID_SHARE_SESSION_EPOCH, "only a fetch opens a share session"))
                        : Optional.empty());
        return rejection.isPresent() ? Outcome.of(rejection.get()) : outcome(settle(), nothing());
    }

    CompletableFuture<Outcome> fetch(ShareFetchRequestData request) {
        Optional<Rejected> rejection = enter(validationError(request).map(ShareRequestProcessor::invalid));
        if (rejection.isPresent()) {
            return Outcome.of(rejection.get());
        }
        List<PartitionId> forgotten = request.forgottenTopicsData().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(number -> ShareSessionRequest.partitionId(topic.topicId(), number)))
                .toList();
        List<PartitionId> partitions = session.update(shareRequest.partitions().keySet(), forgotten);
        if (partitions.size() > UNKNOWN_PARTITIONS_MAX && countUnknown(partitions) > UNKNOWN_PARTITIONS_MAX) {
            var _ = sessions.close(shareRequest.key(), session);
            return Outcome.of(new Rejected(
                    Errors.SHARE_SESSION_NOT_FOUND,
                    "the share session had more than " + UNKNOWN_PARTITIONS_MAX + " partitions that do not exist"));
        }

        CompletableFuture<Map<PartitionId, QueueSettleResult>> settled = settle();
        // The requests of a connection that has ended are still served, but their answers reach no client.
        boolean wantsRecords = shareRequest.epoch() != ShareSessionCache.CLOSING
                && request.maxRecords() > 0
                && call.connection().isOpen();
        return outcome(settled, wantsRecords ? acquire(request, partitions) : nothing());
    }

    private Optional<String> validationError(ShareFetchRequestData request) {
        if (shareRequest.epoch() == ShareSessionCache.OPENING && shareRequest.hasAcknowledgements()) {
            return Optional.of("the request that opens a share session cannot acknowledge records");
        }
        if (request.shareAcquireMode() != 0 && request.shareAcquireMode() != ShareFetchAndAckHandlers.RECORD_LIMIT) {
            return Optional.of("there is no acquire mode " + request.shareAcquireMode());
        }
        boolean hasLimits = request.maxRecords() != 0
                || request.maxBytes() != 0
                || request.minBytes() != 0
                || request.maxWaitMs() != 0;
        return shareRequest.isRenewal() && hasLimits
                ? Optional.of("a fetch that renews leases gets no records, so all its limits must be 0")
                : Optional.empty();
    }

    private long countUnknown(List<PartitionId> partitions) {
        ClusterImage image = environment.cluster().image();
        return partitions.stream().filter(id -> image.partition(id).isEmpty()).count();
    }

    /** Finds the session, unless the request is refused. */
    private Optional<Rejected> enter(Optional<Rejected> requestError) {
        Optional<Rejected> rejection = groupDenial()
                .map(why -> new Rejected(KafkaErrors.of(call.api(), why.code()), why.message()))
                .or(() -> shareRequest.validationError().map(ShareRequestProcessor::invalid))
                .or(() -> requestError);
        if (rejection.isPresent()) {
            return rejection;
        }
        return switch (sessions.enter(call, shareRequest.key(), shareRequest.epoch())) {
            case Rejected rejected -> Optional.of(rejected);
            case ShareSessionCache.Admitted admitted -> {
                session = admitted.session();
                yield Optional.empty();
            }
        };
    }

    private static Rejected invalid(String message) {
        return new Rejected(Errors.INVALID_REQUEST, message);
    }

    /**
     * Authorizes the group. A denied member's session is closed, because it can no longer settle its records and others
     * should get them at once.
     */
    private Optional<Failure> groupDenial() {
        Optional<Failure> denial = call.caller()
                .authorize(Operation.READ, Resource.group(shareRequest.key().group()));
        denial.ifPresent(why -> sessions.closeOwn(call, shareRequest.key()));
        return denial;
    }

    private Optional<Failure> denial(TopicId topic) {
        return denials.computeIfAbsent(topic, id -> call.caller().authorize(Operation.READ, id));
    }

    private CompletableFuture<Map<PartitionId, QueueSettleResult>> settle() {
        List<CompletableFuture<Map.Entry<PartitionId, QueueSettleResult>>> responses = new ArrayList<>();
        shareRequest
                .partitions()
                .forEach(
                        (id, ranges) -> responses.add(settle(id, ranges).thenApply(settled -> Map.entry(id, settled))));
        return KafkaRequestContext.all(responses, all -> {
            Map<PartitionId, QueueSettleResult> byPartition = new LinkedHashMap<>();
            all.forEach(response -> byPartition.put(response.getKey(), response.getValue()));
            return byPartition;
        });
    }

    private CompletableFuture<QueueSettleResult> settle(PartitionId id, List<ShareAcknowledgedRange> ranges) {
        if (ranges.isEmpty()) {
            return CompletableFuture.completedFuture(QueueSettleResult.OK);
        }
        return denial(id.topic())
                .map(why -> QueueSettleResult.refused(why.code(), why.message()))
                .or(() -> ShareAcknowledgedRange.validationError(ranges, shareRequest.isRenewal())
                        .map(mistake -> QueueSettleResult.refused(ErrorCode.INVALID_REQUEST, mistake)))
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> session.worker()
                        .settle(id, ShareAcknowledgedRange.settlements(ranges))
                        .thenApply(this::asInKafka));
    }

    /** The ranges were checked, so a renewal is invalid only if the group allows none. Kafka calls that a wrong state. */
    private QueueSettleResult asInKafka(QueueSettleResult settled) {
        return shareRequest.isRenewal() && settled.error() == ErrorCode.INVALID_REQUEST
                ? QueueSettleResult.refused(ErrorCode.LEASE_LOST, settled.message())
                : settled;
    }

    private static CompletableFuture<List<QueueAcquireResult>> nothing() {
        return CompletableFuture.completedFuture(List.of());
    }

    private CompletableFuture<List<QueueAcquireResult>> acquire(
            ShareFetchRequestData request, List<PartitionId> partitions) {
        List<QueueAcquireResult> denied = new ArrayList<>();
        List<PartitionId> allowed = new ArrayList<>();
        for (PartitionId id : partitions) {
            denial(id.topic())
                    .ifPresentOrElse(
                            why -> denied.add(QueueAcquireResult.refused(id, why.code(), why.message())),
                            () -> allowed.add(id));
        }
        if (hasLostTopic()) {
            return CompletableFuture.completedFuture(denied);
        }

        TenantFairSharePool.Lease memory =
                environment.memory().lease(Tenant.of(call.caller().identity()));
        int bytesMax = environment.memory().responseBytesMax(memory);
        if (bytesMax == 0) {
            environment.memory().waiting(Tenant.of(call.caller().identity()), memory);
        }
        // While the user's share of the memory is used up, the fetch waits out its time without a partition.
        CompletableFuture<List<QueueAcquireResult>> acquired = session.worker()
                .acquire(new QueueAcquireRequest(
                        bytesMax == 0 || request.maxBytes() == 0 ? List.of() : allowed,
                        request.maxRecords(),
                        Math.clamp(request.maxBytes(), 1, Math.max(1, bytesMax)),
                        request.shareAcquireMode() == ShareFetchAndAckHandlers.RECORD_LIMIT,
                        denied.isEmpty() ? request.maxWaitMs() : 0,
                        WorkerIsolation.UNKNOWN));
        var _ = call.blockingOthers().thenRun(session.worker()::stopWaiting);
        return acquired.thenApply(found -> {
            List<QueueAcquireResult> all = new ArrayList<>(denied);
            found.forEach(partition ->
                    all.add(partition.ranges().isEmpty() ? partition : deliverOrRelease(partition, memory)));
            if (all.stream().anyMatch(partition -> !partition.ranges().isEmpty())) {
                environment.memory().sending(call, memory);
            }
            // Only now, because the connection may have ended before the memory was taken.
            var _ = call.finished().thenRun(memory::close);
            return all;
        });
    }

    /** Returns true if the member has lost permission to read a topic from which it may still hold records. */
    private boolean hasLostTopic() {
        return denials.entrySet().stream()
                .anyMatch(denial ->
                        denial.getValue().filter(why -> why.code().isDenial()).isPresent()
                                && session.wasServed(denial.getKey()));
    }

    /**
     * Returns the acquired records, or releases them if a permission was revoked or memory ran out while the fetch
     * waited. That counts as no delivery attempt.
     */
    private QueueAcquireResult deliverOrRelease(QueueAcquireResult acquired, TenantFairSharePool.Lease memory) {
        PartitionId id = acquired.partition();
        Optional<Failure> denial = call.caller()
                .authorize(Operation.READ, Resource.group(shareRequest.key().group()))
                .or(() -> call.caller().authorize(Operation.READ, id.topic()));
        if (denial.isEmpty() && acquired.sizeBytes() <= environment.memory().firstBatchBytesMax(memory)) {
            memory.take(acquired.sizeBytes());
            session.markServed(id.topic());
            return acquired;
        }

        if (denial.isEmpty()) {
            environment.memory().waiting(Tenant.of(call.caller().identity()), memory);
        }
        // If this fails, the leases expire.
        var _ = session.worker()
                .settle(
                        id,
                        acquired.ranges().stream()
                                .map(span -> new QueueSettlement(
                                        span.first(),
                                        span.last(),
                                        QueueSettlement.Kind.UNTRIED,
                                        QueueSettlement.BY_POLICY,
                                        ""))
                                .toList());
        // The client's next request gets the denial, and releases the member's other records.
        return QueueAcquireResult.refused(id, ErrorCode.NONE, "");
    }

    private CompletableFuture<Outcome> outcome(
            CompletableFuture<Map<PartitionId, QueueSettleResult>> settled,
            CompletableFuture<List<QueueAcquireResult>> acquired) {
        CompletableFuture<Outcome> outcome = settled.thenCombine(
                acquired, (responses, records) -> new Outcome(Optional.empty(), responses, records));
        // The records are released only after the acknowledgements, which may have to wait for the queue's state.
        return shareRequest.epoch() == ShareSessionCache.CLOSING || hasLostTopic()
                ? outcome.thenCompose(
                        result -> sessions.close(shareRequest.key(), session).thenApply(closed -> result))
                : outcome;
    }
}
