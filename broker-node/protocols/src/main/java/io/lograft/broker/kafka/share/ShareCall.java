package io.lograft.broker.kafka.share;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.budget.Pool;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.kafka.connection.Call;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.share.ShareSessions.Rejected;
import io.lograft.broker.queue.Acquired;
import io.lograft.broker.queue.Demand;
import io.lograft.broker.queue.Settled;
import io.lograft.broker.queue.Settlement;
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
 * Processes one ShareFetch or ShareAcknowledge request: authorizes it, settles its acknowledgements, and leases
 * records. The queue worker is called immediately and in that order, so records that a request releases can return in
 * its response.
 */
final class ShareCall {
    /** A session keeps unknown partitions, as this broker's metadata may be behind the client's. */
    private static final int UNKNOWN_PARTITIONS_MAX = 1_000;

    private final ShareRecordHandlers.Environment environment;
    private final ShareSessions sessions;
    private final Call call;
    private final ShareAsk ask;
    private final Map<TopicId, Optional<Failure>> denials = new HashMap<>();
    private ShareSession session;

    /**
     * The result of a request, by partition.
     *
     * @param rejection of the request as a whole; the rest is empty then
     */
    record Outcome(Optional<Rejected> rejection, Map<PartitionId, Settled> settled, List<Acquired> acquired) {
        static CompletableFuture<Outcome> of(Rejected rejection) {
            return CompletableFuture.completedFuture(new Outcome(Optional.of(rejection), Map.of(), List.of()));
        }
    }

    ShareCall(ShareRecordHandlers.Environment environment, ShareSessions sessions, Call call, ShareAsk ask) {
        this.environment = environment;
        this.sessions = sessions;
        this.call = call;
        this.ask = ask;
    }

    CompletableFuture<Outcome> acknowledge() {
        Optional<Rejected> rejection = enter(
                ask.epoch() == ShareSessions.OPENING
                        ? Optional.of(
                                new Rejected(Errors.INVALID_SHARE_SESSION_EPOCH, "only a fetch opens a share session"))
                        : Optional.empty());
        return rejection.isPresent() ? Outcome.of(rejection.get()) : outcome(settle(), nothing());
    }

    CompletableFuture<Outcome> fetch(ShareFetchRequestData request) {
        Optional<Rejected> rejection = enter(mistake(request).map(ShareCall::invalid));
        if (rejection.isPresent()) {
            return Outcome.of(rejection.get());
        }
        List<PartitionId> forgotten = request.forgottenTopicsData().stream()
                .flatMap(topic ->
                        topic.partitions().stream().map(number -> ShareAsk.partitionId(topic.topicId(), number)))
                .toList();
        List<PartitionId> partitions = session.update(ask.partitions().keySet(), forgotten);
        if (partitions.size() > UNKNOWN_PARTITIONS_MAX && countUnknown(partitions) > UNKNOWN_PARTITIONS_MAX) {
            var _ = sessions.close(ask.key(), session);
            return Outcome.of(new Rejected(
                    Errors.SHARE_SESSION_NOT_FOUND,
                    "the share session had more than " + UNKNOWN_PARTITIONS_MAX + " partitions that do not exist"));
        }

        CompletableFuture<Map<PartitionId, Settled>> settled = settle();
        // The requests of a connection that has ended are still served, but their answers reach no client.
        boolean wantsRecords = ask.epoch() != ShareSessions.CLOSING
                && request.maxRecords() > 0
                && call.connection().isOpen();
        return outcome(settled, wantsRecords ? acquire(request, partitions) : nothing());
    }

    private Optional<String> mistake(ShareFetchRequestData request) {
        if (ask.epoch() == ShareSessions.OPENING && ask.hasAcknowledgements()) {
            return Optional.of("the request that opens a share session cannot acknowledge records");
        }
        if (request.shareAcquireMode() != 0 && request.shareAcquireMode() != ShareRecordHandlers.RECORD_LIMIT) {
            return Optional.of("there is no acquire mode " + request.shareAcquireMode());
        }
        boolean hasLimits = request.maxRecords() != 0
                || request.maxBytes() != 0
                || request.minBytes() != 0
                || request.maxWaitMs() != 0;
        return ask.isRenewal() && hasLimits
                ? Optional.of("a fetch that renews leases gets no records, so all its limits must be 0")
                : Optional.empty();
    }

    private long countUnknown(List<PartitionId> partitions) {
        ClusterImage image = environment.cluster().image();
        return partitions.stream().filter(id -> image.partition(id).isEmpty()).count();
    }

    /** Finds the session, unless the request is refused. */
    private Optional<Rejected> enter(Optional<Rejected> ownMistake) {
        Optional<Rejected> rejection = groupDenial()
                .map(why -> new Rejected(KafkaErrors.of(call.api(), why.code()), why.message()))
                .or(() -> ask.mistake().map(ShareCall::invalid))
                .or(() -> ownMistake);
        if (rejection.isPresent()) {
            return rejection;
        }
        return switch (sessions.enter(call, ask.key(), ask.epoch())) {
            case Rejected rejected -> Optional.of(rejected);
            case ShareSessions.Admitted admitted -> {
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
        Optional<Failure> denial =
                call.caller().refusal(Operation.READ, Resource.group(ask.key().group()));
        denial.ifPresent(why -> sessions.closeOwn(call, ask.key()));
        return denial;
    }

    private Optional<Failure> denial(TopicId topic) {
        return denials.computeIfAbsent(topic, id -> call.caller().refusal(Operation.READ, id));
    }

    private CompletableFuture<Map<PartitionId, Settled>> settle() {
        List<CompletableFuture<Map.Entry<PartitionId, Settled>>> answers = new ArrayList<>();
        ask.partitions()
                .forEach((id, ranges) -> answers.add(settle(id, ranges).thenApply(settled -> Map.entry(id, settled))));
        return Call.all(answers, all -> {
            Map<PartitionId, Settled> byPartition = new LinkedHashMap<>();
            all.forEach(answer -> byPartition.put(answer.getKey(), answer.getValue()));
            return byPartition;
        });
    }

    private CompletableFuture<Settled> settle(PartitionId id, List<AcknowledgedRange> ranges) {
        if (ranges.isEmpty()) {
            return CompletableFuture.completedFuture(Settled.OK);
        }
        return denial(id.topic())
                .map(why -> Settled.refused(why.code(), why.message()))
                .or(() -> AcknowledgedRange.mistake(ranges, ask.isRenewal())
                        .map(mistake -> Settled.refused(ErrorCode.INVALID_REQUEST, mistake)))
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> session.worker()
                        .settle(id, AcknowledgedRange.settlements(ranges))
                        .thenApply(this::asInKafka));
    }

    /** The ranges were checked, so a renewal is invalid only if the group allows none. Kafka calls that a wrong state. */
    private Settled asInKafka(Settled settled) {
        return ask.isRenewal() && settled.error() == ErrorCode.INVALID_REQUEST
                ? Settled.refused(ErrorCode.LEASE_LOST, settled.message())
                : settled;
    }

    private static CompletableFuture<List<Acquired>> nothing() {
        return CompletableFuture.completedFuture(List.of());
    }

    private CompletableFuture<List<Acquired>> acquire(ShareFetchRequestData request, List<PartitionId> partitions) {
        List<Acquired> denied = new ArrayList<>();
        List<PartitionId> allowed = new ArrayList<>();
        for (PartitionId id : partitions) {
            denial(id.topic())
                    .ifPresentOrElse(
                            why -> denied.add(Acquired.refused(id, why.code(), why.message())), () -> allowed.add(id));
        }
        if (hasLostTopic()) {
            return CompletableFuture.completedFuture(denied);
        }

        Pool.Lease memory = environment.memory().lease(Tenant.of(call.caller().identity()));
        int bytesMax = environment.memory().answerBytesMax(memory);
        // While the user's share of the memory is used up, the fetch waits out its time without a partition.
        CompletableFuture<List<Acquired>> acquired = session.worker()
                .acquire(new Demand(
                        bytesMax == 0 || request.maxBytes() == 0 ? List.of() : allowed,
                        request.maxRecords(),
                        Math.clamp(request.maxBytes(), 1, Math.max(1, bytesMax)),
                        request.shareAcquireMode() == ShareRecordHandlers.RECORD_LIMIT,
                        denied.isEmpty() ? request.maxWaitMs() : 0));
        var _ = call.inTheWay().thenRun(session.worker()::stopWaiting);
        return acquired.thenApply(found -> {
            List<Acquired> all = new ArrayList<>(denied);
            found.forEach(partition -> all.add(partition.spans().isEmpty() ? partition : handOut(partition, memory)));
            // Only now, because the connection may have ended before the memory was taken.
            var _ = call.over().thenRun(memory::close);
            return all;
        });
    }

    /** True if the member may no longer read a topic of which it may hold records. */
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
    private Acquired handOut(Acquired acquired, Pool.Lease memory) {
        PartitionId id = acquired.partition();
        Optional<Failure> denial = call.caller()
                .refusal(Operation.READ, Resource.group(ask.key().group()))
                .or(() -> call.caller().refusal(Operation.READ, id.topic()));
        if (denial.isEmpty() && acquired.sizeBytes() <= environment.memory().firstBatchBytesMax(memory)) {
            memory.take(acquired.sizeBytes());
            session.noteServed(id.topic());
            return acquired;
        }

        // If this fails, the leases expire.
        var _ = session.worker()
                .settle(
                        id,
                        acquired.spans().stream()
                                .map(span -> new Settlement(span.first(), span.last(), Settlement.Kind.UNTRIED))
                                .toList());
        // The client's next request gets the denial, and releases the member's other records.
        return Acquired.refused(id, ErrorCode.NONE, "");
    }

    private CompletableFuture<Outcome> outcome(
            CompletableFuture<Map<PartitionId, Settled>> settled, CompletableFuture<List<Acquired>> acquired) {
        CompletableFuture<Outcome> outcome =
                settled.thenCombine(acquired, (answers, records) -> new Outcome(Optional.empty(), answers, records));
        // The records are released only after the acknowledgements, which may have to wait for the queue's state.
        return ask.epoch() == ShareSessions.CLOSING || hasLostTopic()
                ? outcome.thenCompose(
                        result -> sessions.close(ask.key(), session).thenApply(closed -> result))
                : outcome;
    }
}
