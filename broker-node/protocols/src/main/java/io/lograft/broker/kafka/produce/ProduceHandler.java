package io.lograft.broker.kafka.produce;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import io.lograft.broker.kafka.security.KafkaRequestAuthorizer;
import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.service.ProduceBatchDispatcher;
import io.lograft.broker.service.ProduceLimits;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.record.BatchHeader;
import io.lograft.record.RecordFault;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ProduceResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Handles Kafka's Produce request, which appends record batches to the partitions that this broker leads. */
public final class ProduceHandler implements KafkaRequestHandler {
    private static final int ACKS_ALL = -1;
    /** The first version whose response names the new leader. */
    private static final int FIRST_VERSION_WITH_LEADER_HINT = 10;

    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 13;

    private final KafkaMetadataView cluster;
    private final ProduceBatchDispatcher.Environment intakes;
    private final ProduceLimits limits;
    private final AtomicInteger connections = new AtomicInteger();

    public ProduceHandler(KafkaMetadataView cluster, ProduceBatchDispatcher.Environment intakes, ProduceLimits limits) {
        this.cluster = cluster;
        this.intakes = intakes;
        this.limits = limits;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        ProduceRequestData request = call.request();
        Optional<RequiredAcks> acks = acks(request.acks());
        ProduceBatchDispatcher intake = call.connection()
                .produceIntake(() -> new ProduceBatchDispatcher(intakes, connections.getAndIncrement(), () -> {}));
        String transactionalId = KafkaProtocolConstants.orEmpty(request.transactionalId());
        ResultCollector results = new ResultCollector(call, request);
        int index = 0;
        for (TopicProduceData topic : request.topicData()) {
            for (PartitionProduceData data : topic.partitionData()) {
                int at = index++;
                Optional<Failure> refusal = refusal(call.caller(), transactionalId, topic, data);
                if (refusal.isPresent()) {
                    results.take(
                            at,
                            Errors.forCode(KafkaErrors.code(
                                    ApiKeys.PRODUCE,
                                    refusal.get().code(),
                                    call.version() >= FIRST_VERSION_WITH_TOPIC_IDS)),
                            refusal.get().message());
                } else if (acks.isEmpty()) {
                    results.take(at, Errors.INVALID_REQUIRED_ACKS, "acks is " + request.acks());
                } else if (!(data.records() instanceof MemoryRecords records)
                        || !records.buffer().hasRemaining()) {
                    results.take(at, Errors.INVALID_RECORD, "the request has no records for the partition");
                } else {
                    ByteBuffer bytes = copyIfSmall(records.buffer(), call.frameBytes());
                    PartitionId partition = cluster.partition(topic.name(), topic.topicId(), data.index());
                    ProduceOptions options = ProduceOptions.of(acks.get(), limits.timeoutMs(request.timeoutMs()), -1);
                    intake.accept(
                            partition,
                            bytes,
                            transactionalId.isEmpty()
                                    ? options
                                    : options.inTransaction(
                                            transactionalId, KafkaProtocolConstants.flow(call.api(), call.version())),
                            Optional.of(call.caller()),
                            (outcome, appendTimeMs) -> results.take(at, outcome, appendTimeMs));
                }
            }
        }
        if (index == 0) {
            results.end();
        }
    }

    /**
     * Copies a batch that is less than half of its frame. The log caches batches and counts only their size, so a small
     * one must not retain a large frame.
     */
    public static ByteBuffer copyIfSmall(ByteBuffer batch, int frameBytes) {
        return batch.remaining() >= frameBytes / 2
                ? batch.slice()
                : ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
    }

    private static Optional<Failure> refusal(
            Caller caller, String transactionalId, TopicProduceData topic, PartitionProduceData data) {
        return KafkaRequestAuthorizer.authorizeTopic(caller, Operation.WRITE, topic.name(), topic.topicId())
                .or(() -> data.records() instanceof MemoryRecords records
                        ? refusalOfProducer(caller, transactionalId, records.buffer())
                        : Optional.empty());
    }

    /**
     * Authorizes the producer of a batch that is not validated yet. A transactional batch without an id is rejected
     * later as invalid.
     */
    private static Optional<Failure> refusalOfProducer(Caller caller, String transactionalId, ByteBuffer batch) {
        boolean isTransactional = !transactionalId.isEmpty()
                && batch.remaining() >= BatchHeader.SIZE_BYTES
                && BatchHeader.read(batch, batch.position()).isTransactional();
        return isTransactional
                ? caller.authorize(Operation.WRITE, Resource.transactionalId(transactionalId))
                : caller.authorizeProducer(batch, "");
    }

    private static Optional<RequiredAcks> acks(short requested) {
        return switch (requested) {
            case ACKS_ALL -> Optional.of(RequiredAcks.ALL);
            case 1 -> Optional.of(RequiredAcks.LEADER_READABLE);
            case 0 -> Optional.of(RequiredAcks.NONE);
            default -> Optional.empty();
        };
    }

    /** Collects the results of one request's batches, and responds when all are complete. */
    private final class ResultCollector {
        private final KafkaRequestContext call;
        private final boolean expectsResponse;
        private final ProduceResponseData response = new ProduceResponseData();
        private final List<PartitionProduceResponse> partitions = new ArrayList<>();
        /** Batches without an outcome. */
        private final AtomicInteger open;

        private final AtomicInteger recordErrorCount = new AtomicInteger();

        ResultCollector(KafkaRequestContext call, ProduceRequestData request) {
            this.call = call;
            this.expectsResponse = request.acks() != 0;
            for (TopicProduceData topic : request.topicData()) {
                TopicProduceResponse answer =
                        new TopicProduceResponse().setName(topic.name()).setTopicId(topic.topicId());
                for (PartitionProduceData data : topic.partitionData()) {
                    PartitionProduceResponse partition = new PartitionProduceResponse()
                            .setIndex(data.index())
                            .setBaseOffset(-1);
                    partitions.add(partition);
                    answer.partitionResponses().add(partition);
                }
                response.responses().add(answer);
            }
            open = new AtomicInteger(partitions.size());
        }

        private void settled() {
            if (open.decrementAndGet() == 0) {
                end();
            }
        }

        private void end() {
            if (expectsResponse) {
                call.respond(response);
            } else if (partitions.stream().anyMatch(partition -> partition.errorCode() != 0)) {
                // Disconnecting is the only way to notify a client that expects no responses.
                call.connection().end("records sent with acks=0 were refused");
            } else {
                call.end();
            }
        }

        void take(int at, Errors error, String message) {
            partitions.get(at).setErrorCode(error.code()).setErrorMessage(message);
            settled();
        }

        void take(int at, ProduceOutcome outcome, long appendTimeMs) {
            PartitionProduceResponse partition = partitions.get(at);
            switch (outcome) {
                case ProduceOutcome.Acknowledged acknowledged ->
                    partition
                            .setBaseOffset(acknowledged.baseOffset())
                            .setLogAppendTimeMs(appendTimeMs)
                            .setLogStartOffset(acknowledged.logStartOffset());
                case ProduceOutcome.Refused refused -> refuse(partition, refused);
            }
            settled();
        }

        private void refuse(PartitionProduceResponse partition, ProduceOutcome.Refused refused) {
            short code =
                    KafkaErrors.code(ApiKeys.PRODUCE, refused.code(), call.version() >= FIRST_VERSION_WITH_TOPIC_IDS);
            partition
                    .setErrorCode(KafkaErrors.inVersion(ApiKeys.PRODUCE, call.version(), code))
                    .setErrorMessage(refused.message());
            for (RecordFault record : refused.records()) {
                if (recordErrorCount.incrementAndGet() <= RecordFault.NAMED_MAX) {
                    partition
                            .recordErrors()
                            .add(new BatchIndexAndErrorMessage()
                                    .setBatchIndex(record.index())
                                    .setBatchIndexErrorMessage(record.message()));
                }
            }
            boolean isHinted = call.version() >= FIRST_VERSION_WITH_LEADER_HINT
                    && (refused.code() == ErrorCode.NOT_LEADER || refused.code() == ErrorCode.FENCED_LEADER_EPOCH);
            if (isHinted && refused.leader().isPresent()) {
                hint(partition, refused.leader().get(), refused.leaderEpoch());
            }
        }

        private void hint(PartitionProduceResponse partition, BrokerId leader, int epoch) {
            cluster.address(leader, call.connection().listener()).ifPresent(address -> {
                partition.setCurrentLeader(
                        new LeaderIdAndEpoch().setLeaderId(leader.value()).setLeaderEpoch(epoch));
                synchronized (response) {
                    if (response.nodeEndpoints().find(leader.value()) == null) {
                        response.nodeEndpoints()
                                .add(new NodeEndpoint()
                                        .setNodeId(leader.value())
                                        .setHost(address.host())
                                        .setPort(address.port())
                                        .setRack(cluster.rack(leader)));
                    }
                }
            });
        }
    }
}
