package io.lograft.client.transport.queue;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.transport.ClientRpcSender;
import io.lograft.client.transport.Session;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.LeaseRecordsRequest;
import io.lograft.proto.v1.LeaseRecordsResponse;
import io.lograft.proto.v1.QueuePartitionId;
import io.lograft.proto.v1.QueueServiceGrpc;
import io.lograft.wire.SharedAnswers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * A queue worker's gRPC streams, one to each partition leader. Requests are batched until {@link #flush}. Owned by:
 * client loop.
 */
final class QueueLeaseStreams {
    private static final int MESSAGES_REQUESTED = 8;
    private static final MethodDescriptor<LeaseRecordsRequest, LeaseRecordsResponse> LEASE =
            SharedAnswers.of(QueueServiceGrpc.getLeaseRecordsMethod(), LeaseRecordsResponse.parser());

    private final Session session;
    private final ClientQueueWorkerSettings settings;
    private final BiConsumer<Integer, LeaseRecordsResponse> onResponse;
    private final BiConsumer<Integer, Failure> onEnd;
    private final Map<Integer, ToLeader> streams = new HashMap<>();
    private Map<Integer, List<QueuePartitionId>> partitions = Map.of();

    QueueLeaseStreams(
            Session session,
            ClientQueueWorkerSettings settings,
            BiConsumer<Integer, LeaseRecordsResponse> onResponse,
            BiConsumer<Integer, Failure> onEnd) {
        this.session = session;
        this.settings = settings;
        this.onResponse = onResponse;
        this.onEnd = onEnd;
    }

    /** Ends the sessions with brokers that no longer lead, and tells the others their partitions. */
    void assign(Map<PartitionId, ClientMetadataSnapshot.Partition> leaders) {
        partitions = new HashMap<>();
        leaders.forEach((partition, led) -> partitions
                .computeIfAbsent(led.leader(), leader -> new ArrayList<>())
                .add(QueueWorkerProtoCodec.message(partition)));
        for (ToLeader stream : List.copyOf(streams.values())) {
            if (partitions.containsKey(stream.leader)) {
                stream.queueAssignment();
            } else {
                streams.remove(stream.leader);
                stream.call.cancel("the broker no longer leads the worker's partitions", null);
            }
        }
    }

    /** Returns the builder of the leader's next request. Opens a stream if there is none. */
    LeaseRecordsRequest.Builder next(int leader) {
        return streams.computeIfAbsent(leader, ToLeader::new).next();
    }

    void flush() {
        List.copyOf(streams.values()).forEach(ToLeader::flush);
    }

    void close() {
        assign(Map.of());
    }

    private final class ToLeader extends ClientCall.Listener<LeaseRecordsResponse> {
        private final int leader;
        private final ClientCall<LeaseRecordsRequest, LeaseRecordsResponse> call;
        private LeaseRecordsRequest.Builder next;
        private boolean isStarted;

        private ToLeader(int leader) {
            this.leader = leader;
            this.call = session.connections().channelTo(leader).newCall(LEASE, CallOptions.DEFAULT);
            next().getStartBuilder()
                    .setQueue(settings.queue())
                    .setMember(settings.member())
                    .setMetadataIndex(settings.metadataIndex())
                    .setKeepLeases(settings.keepsLeases());
            queueAssignment();
        }

        private LeaseRecordsRequest.Builder next() {
            if (next == null) {
                next = LeaseRecordsRequest.newBuilder();
            }
            return next;
        }

        private void queueAssignment() {
            next().setAssignment(LeaseRecordsRequest.Assignment.newBuilder().addAllPartitions(partitions.get(leader)));
        }

        private void flush() {
            if (!isStarted) {
                isStarted = true;
                call.start(this, new io.grpc.Metadata());
                call.request(MESSAGES_REQUESTED);
            }
            if (next != null) {
                LeaseRecordsRequest request = next.build();
                next = null;
                call.sendMessage(request);
            }
        }

        @Override
        public void onMessage(LeaseRecordsResponse response) {
            call.request(1);
            if (equals(streams.get(leader))) {
                onResponse.accept(leader, response);
            }
        }

        @Override
        public void onClose(Status status, io.grpc.Metadata trailers) {
            // A call that cannot start ends within flush.
            session.loop().execute(() -> {
                if (streams.remove(leader, this)) {
                    onEnd.accept(
                            leader,
                            status.isOk()
                                    ? new Failure(ErrorCode.UNAVAILABLE, "the broker ended the session")
                                    : ClientRpcSender.failure(status.asRuntimeException(trailers)));
                }
            });
        }
    }
}
