package io.lograft.broker.gateway;

import io.grpc.stub.ServerCallStreamObserver;
import io.lograft.broker.access.RenewableCaller;
import io.lograft.client.ReadMemory;
import io.lograft.proto.v1.ReceiveOneRequest;
import io.lograft.proto.v1.ReceiveOneResponse;
import io.lograft.proto.v1.SettleOneRequest;
import io.lograft.proto.v1.SettleOneResponse;
import io.lograft.proto.v1.WorkRequest;
import io.lograft.proto.v1.WorkResponse;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Serves the simple API's calls for queues, on the threads and within the limits of {@link LogServiceApi}. Thread-safe. */
public interface SimpleApiQueues {
    /** The broker's SDK clients of itself. */
    interface Clients {
        /** Returns a client that acts for the user, or for the broker if there is no user. */
        EmbeddedClientPool.Lease of(Optional<RenewableCaller> user);
    }

    /** The broker's end of one {@code Work} stream. */
    abstract class WorkSession extends SimpleApiStreamSession<WorkRequest, WorkResponse> {
        protected WorkSession(ServerCallStreamObserver<WorkResponse> observer, SimpleApiRequestMemory memory) {
            super(observer, memory);
        }

        /** Serves the stream on the calling thread, until it ends. */
        protected abstract void run(SimpleApiMemberIdentity member, ReadMemory batches);
    }

    /** Begins to read a stream. It must not block. */
    WorkSession openWork(ServerCallStreamObserver<WorkResponse> responses, SimpleApiRequestMemory memory);

    /** Blocks until it has a record, or the request's wait is over. */
    ReceiveOneResponse receiveOne(
            ReceiveOneRequest request, Optional<RenewableCaller> user, ReadMemory memory, BooleanSupplier isCancelled);

    /** Blocks until the settlement is stored. */
    SettleOneResponse settleOne(SettleOneRequest request, Optional<RenewableCaller> user);
}
