package io.lograft.broker.rest;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.client.core.produce.NamedProducerFailureTracker;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.DescribeTopicsRequest;
import io.lograft.proto.v1.DescribeTopicsResponse;
import io.lograft.proto.v1.FetchOneRequest;
import io.lograft.proto.v1.FetchOneResponse;
import io.lograft.proto.v1.LogRecord;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.PublishBatchRequest;
import io.lograft.proto.v1.PublishBatchResponse;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.ReceiveOneRequest;
import io.lograft.proto.v1.ReceiveOneResponse;
import io.lograft.proto.v1.SettleOneRequest;
import io.lograft.proto.v1.SettleOneResponse;
import io.lograft.proto.v1.TopicDescription;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.GrpcErrors;
import java.util.ArrayList;
import java.util.List;

/** The simple API with one partition in memory. A record whose key is the name of an error fails with that error. */
final class ScriptedLog extends LogServiceGrpc.LogServiceImplBase {
    final List<Message> requests = new ArrayList<>();
    final List<LogRecord> records = new ArrayList<>();
    long logStartOffset;

    /** A read below this offset finds only aborted records in its time. */
    long abortedEndOffset;

    /** Describes the topic "t", whose second partition has no leader. */
    BindableService metadata() {
        return new MetadataServiceGrpc.MetadataServiceImplBase() {
            @Override
            public void describeTopics(DescribeTopicsRequest request, StreamObserver<DescribeTopicsResponse> client) {
                DescribeTopicsResponse.Builder response = DescribeTopicsResponse.newBuilder();
                TopicDescription.Builder topic = response.addTopicsBuilder().setName(request.getNames(0));
                if (topic.getName().equals("t")) {
                    topic.putConfigs("flush.mode", "async");
                    topic.addPartitionsBuilder()
                            .setLeader(1)
                            .addAllReplicas(List.of(1, 2))
                            .addIsr(1)
                            .getLogStateBuilder()
                            .setLogStartOffset(3)
                            .setHighWatermark(8);
                    topic.addPartitionsBuilder().setPartition(1).setLeader(-1);
                } else {
                    topic.setFailure(ErrorCodes.failure(new Failure(ErrorCode.UNKNOWN_TOPIC, "planted")));
                }
                GrpcUnaryResponder.respond(client, response.build());
            }
        };
    }

    @Override
    public StreamObserver<PublishBatchRequest> publishBatch(StreamObserver<PublishBatchResponse> client) {
        return new StreamObserver<>() {
            @Override
            public void onNext(PublishBatchRequest batch) {
                requests.add(batch);
                PublishBatchResponse.Builder response = PublishBatchResponse.newBuilder();
                batch.getRecordsList().forEach(record -> append(record, response));
                client.onNext(response.build());
            }

            @Override
            public void onError(Throwable failure) {
                throw new AssertionError(failure);
            }

            @Override
            public void onCompleted() {
                client.onCompleted();
            }
        };
    }

    private void append(PublishOneRequest request, PublishBatchResponse.Builder response) {
        String key = request.getRecord().getKey().toStringUtf8().replace("\"", "");
        if (key.matches("[A-Z]+_[A-Z_]+")) {
            response.addResultsBuilder()
                    .setFailure(ErrorCodes.failure(NamedProducerFailureTracker.explain(
                            new Failure(ErrorCode.valueOf(key), "planted"), "t-0", 1)));
            return;
        }
        if (request.getRecord().getValue().toStringUtf8().equals("refused by the leader")) {
            response.addResultsBuilder()
                    .setFailure(ErrorCodes.failure(new Failure(ErrorCode.RECORD_TOO_LARGE, "planted")));
            return;
        }
        if (request.getRecord().getValue().toStringUtf8().equals("ahead of the leader")) {
            response.addResultsBuilder()
                    .setFailure(ErrorCodes.failure(new Failure(ErrorCode.INVALID_TIMESTAMP, "planted")));
            return;
        }
        if (key.equals("old")) {
            response.addResultsBuilder().setOffset(-1).setDuplicate(true).setUnverified(true);
            return;
        }
        response.addResultsBuilder().setOffset(records.size()).setDuplicate(key.equals("again"));
        LogRecord.Builder record = LogRecord.newBuilder()
                .setTopic(request.getTopic())
                .setOffset(records.size())
                .setTimestampMs(request.getRecord().getTimestampMs())
                .addAllHeaders(request.getRecord().getHeadersList());
        if (request.getRecord().hasKey()) {
            record.setKey(request.getRecord().getKey());
        }
        if (request.getRecord().hasValue()) {
            record.setValue(request.getRecord().getValue());
        }
        records.add(record.build());
    }

    @Override
    public void fetchOne(FetchOneRequest request, StreamObserver<FetchOneResponse> client) {
        requests.add(request);
        if (request.getOffset() < logStartOffset || request.getOffset() > records.size()) {
            client.onError(GrpcErrors.exception(new Failure(ErrorCode.OFFSET_OUT_OF_RANGE, "planted")
                    .withDetail(Failure.LOG_START_OFFSET, logStartOffset)
                    .withDetail(Failure.END_OFFSET, records.size())));
            return;
        }
        FetchOneResponse.Builder response = FetchOneResponse.newBuilder().setHighWatermark(records.size());
        if (request.getOffset() < abortedEndOffset || request.getOffset() == records.size()) {
            response.setNextOffset(Math.max(request.getOffset(), abortedEndOffset));
        } else {
            response.addAllRecords(records.subList((int) request.getOffset(), records.size()));
        }
        GrpcUnaryResponder.respond(client, response.build());
    }

    @Override
    public void receiveOne(ReceiveOneRequest request, StreamObserver<ReceiveOneResponse> client) {
        requests.add(request);
        ReceiveOneResponse.Builder response = ReceiveOneResponse.newBuilder();
        if (request.getQueue().equals("endless")) {
            Context.current()
                    .addListener(cancelled -> GrpcUnaryResponder.respond(client, response.build()), Runnable::run);
            return;
        }
        if (!records.isEmpty()) {
            response.setRecord(records.getFirst()).setAttempt(1).setReceipt("held");
        }
        GrpcUnaryResponder.respond(client, response.build());
    }

    @Override
    public void settleOne(SettleOneRequest request, StreamObserver<SettleOneResponse> client) {
        requests.add(request);
        if (request.getReceipt().equals("held")) {
            GrpcUnaryResponder.respond(client, SettleOneResponse.getDefaultInstance());
        } else {
            GrpcUnaryResponder.refuse(client, ErrorCode.LEASE_LOST, "planted");
        }
    }
}
