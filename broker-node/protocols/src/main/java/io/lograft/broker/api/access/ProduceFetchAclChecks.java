package io.lograft.broker.api.access;

import static io.lograft.access.Operation.ALTER;
import static io.lograft.access.Operation.READ;
import static io.lograft.access.Operation.WRITE;

import com.google.protobuf.ByteString;
import io.lograft.access.Resource;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.api.GrpcItemFailureBuilder;
import io.lograft.model.Failure;
import io.lograft.proto.v1.AppendAtOffsetRequest;
import io.lograft.proto.v1.AppendAtOffsetResponse;
import io.lograft.proto.v1.FetchOneRequest;
import io.lograft.proto.v1.FetchOneResponse;
import io.lograft.proto.v1.FetchPosition;
import io.lograft.proto.v1.FetchRequest;
import io.lograft.proto.v1.FetchResponse;
import io.lograft.proto.v1.ProduceBatch;
import io.lograft.proto.v1.ProduceRequest;
import io.lograft.proto.v1.ProduceResponse;
import io.lograft.proto.v1.PublishBatchRequest;
import io.lograft.proto.v1.PublishBatchResponse;
import io.lograft.proto.v1.PublishRequest;
import io.lograft.proto.v1.PublishResponse;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.SubscribeResponse;
import io.lograft.record.BatchHeader;
import io.lograft.wire.WireBytes;
import java.util.Optional;

/**
 * Checks ACLs on the broker for the gRPC calls that produce or consume records. The client SDK carries many topics on
 * one produce or fetch stream. So a denial on such a stream fails only the affected batch or partition, and the stream
 * stays open.
 */
public final class ProduceFetchAclChecks {
    private static final int HEAD_BYTES = BatchHeader.PRODUCER_ID_POSITION + Long.BYTES;

    private ProduceFetchAclChecks() {}

    static ProduceRequest produce(AuthorizationContext<ProduceResponse> call, ProduceRequest request) {
        ProduceRequest.Builder allowed = request.toBuilder().clearBatches();
        ProduceResponse.Builder refused = ProduceResponse.newBuilder();
        for (ProduceBatch batch : request.getBatchesList()) {
            ByteString records = batch.getRecords();
            PerItemAclChecks.refusal(call, WRITE, batch.getTopicId())
                    .or(() -> batch.getTransactionalId().isEmpty()
                            ? Optional.empty()
                            : call.caller().authorize(WRITE, Resource.transactionalId(batch.getTransactionalId())))
                    .or(() -> call.caller()
                            .authorizeProducer(
                                    records.substring(0, Math.min(HEAD_BYTES, records.size()))
                                            .asReadOnlyByteBuffer(),
                                    batch.getProducerName()))
                    .ifPresentOrElse(
                            why -> refused.addResultsBuilder()
                                    .setCorrelationId(batch.getCorrelationId())
                                    .setFailure(GrpcItemFailureBuilder.of(why)),
                            () -> allowed.addBatches(batch));
        }
        if (refused.getResultsCount() > 0) {
            call.respond(refused.build());
        }
        return allowed.build();
    }

    /** Authorizes an append at a chosen offset, which needs ALTER as well as WRITE. */
    static void append(AuthorizationContext<AppendAtOffsetResponse> call, AppendAtOffsetRequest request) {
        PerItemAclChecks.refusal(call, WRITE, request.getTopicId())
                .or(() -> PerItemAclChecks.refusal(call, ALTER, request.getTopicId()))
                .ifPresent(RequestFailedException::raise);
    }

    static FetchRequest fetch(AuthorizationContext<FetchResponse> call, FetchRequest request) {
        FetchRequest.Builder allowed = request.toBuilder().clearAssign();
        FetchResponse.Builder refused = FetchResponse.newBuilder();
        for (FetchPosition position : request.getAssignList()) {
            Optional<Failure> refusal = PerItemAclChecks.refusal(call, READ, position.getTopicId());
            if (refusal.isPresent()) {
                refused.addPartitionsBuilder()
                        .setTopicId(position.getTopicId())
                        .setPartition(position.getPartition())
                        .setNumber(position.getNumber())
                        .setFailure(GrpcItemFailureBuilder.of(refusal.get()));
            } else {
                allowed.addAssign(position);
                call.caller()
                        .authorizer()
                        .image()
                        .topic(WireBytes.topicId(position.getTopicId()))
                        .ifPresent(topic -> call.trackRead(Resource.topic(topic.name())));
            }
        }
        if (refused.getPartitionsCount() > 0) {
            call.respond(refused.build());
        }
        return allowed.build();
    }

    static void producerName(AuthorizationContext<PublishResponse> call, PublishRequest request) {
        if (!request.getProducerName().isEmpty()) {
            call.writesAs(request.getProducerName());
        }
    }

    /**
     * Authorizes the producer name only. The service authorizes each record's topic, because ending the stream here
     * would drop the responses to earlier requests.
     */
    static void publishBatch(AuthorizationContext<PublishBatchResponse> call, PublishBatchRequest request) {
        if (!request.getProducerName().isEmpty()) {
            call.writesAs(request.getProducerName());
        }
    }

    static void fetchOne(AuthorizationContext<FetchOneResponse> call, FetchOneRequest request) {
        read(call, Resource.topic(request.getTopic()));
    }

    /**
     * Authorizes a subscription. A group is read on the caller's behalf, so a topic pattern is authorized later, when
     * it is matched and fetched.
     */
    static void subscribe(AuthorizationContext<SubscribeResponse> call, SubscribeRequest request) {
        SubscribeRequest.Start start = request.getStart();
        if (!start.getGroup().isEmpty()) {
            read(call, Resource.group(start.getGroup()));
        }
        start.getTopicsList().forEach(topic -> read(call, Resource.topic(topic)));
        start.getPositionsList().forEach(position -> read(call, Resource.topic(position.getTopic())));
        request.getCommit()
                .getPositionsList()
                .forEach(position -> call.require(READ, Resource.topic(position.getTopic())));
    }

    public static void read(AuthorizationContext<?> call, Resource resource) {
        call.require(READ, resource);
        call.trackRead(resource);
    }
}
