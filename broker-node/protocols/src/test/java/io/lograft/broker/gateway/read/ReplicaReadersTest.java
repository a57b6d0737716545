package io.lograft.broker.gateway.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.api.NothingElse;
import io.lograft.broker.api.fetch.FetchSendBufferLimiter;
import io.lograft.broker.api.fetch.FetchServiceApi;
import io.lograft.broker.api.fetch.GrpcFetchSession;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.gateway.read.BatchSource.Chunk;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.broker.service.read.PartitionFetchCursorFactory;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.broker.transport.LoopbackGrpc;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.model.Isolation;
import io.lograft.model.PartitionId;
import io.lograft.record.RecordBatch;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A replica of two batches of two records gives the same answers at its own broker and over a connection. */
@Timeout(60)
final class ReplicaReadersTest {
    private final FuzzedBroker broker = new FuzzedBroker();
    private final PartitionFetchCursorFactory cursors = broker.reader(new NothingElse(), FetchBatchSource.LOCAL);

    private interface Reader {
        Optional<Chunk> fetch(BatchSource.Request request, LongSupplier timeLeftMs) throws InterruptedException;
    }

    @AfterEach
    void stop() {
        broker.settle();
        long lentBytes = broker.buffers().lentBytes();
        broker.close();
        assertThat(lentBytes).isZero();
    }

    @Test
    void aReplicaOfThisBroker() throws InterruptedException {
        LocalReplicaReader local = new LocalReplicaReader(cursors, BrokerMetrics.NONE);
        assertAnswers((request, timeLeftMs) -> local.fetch(request, "", timeLeftMs));
    }

    @Test
    void aReplicaOfAnotherBroker() throws IOException, InterruptedException {
        FetchServiceApi service = new FetchServiceApi(
                new GrpcFetchSession.Environment(
                        cursors, new NothingElse(), BrokerMetrics.NONE, new FetchSendBufferLimiter(1 << 30)),
                broker.loops());
        try (LoopbackGrpc grpc = LoopbackGrpc.start(new GrpcTransport(1), server -> server.addService(service))) {
            assertAnswers((request, timeLeftMs) -> RemoteReplicaReader.fetch(grpc.channel(), request, "", timeLeftMs));
        }
    }

    private void assertAnswers(Reader reader) throws InterruptedException {
        broker.lead(FuzzedBroker.LEADER_EPOCH + 1, false);

        Chunk chunk =
                reader.fetch(from(FuzzedBroker.LED, 3), () -> Long.MAX_VALUE).orElseThrow();
        assertThat(RecordBatch.at(chunk.batches(), chunk.batches().position()).baseOffset())
                .isEqualTo(2);
        assertThat(chunk.batches().remaining()).isEqualTo(FuzzedBroker.batch().length);
        assertThat(chunk.logStartOffset()).isZero();
        assertThat(chunk.endOffset()).isEqualTo(4);

        assertThat(reader.fetch(from(FuzzedBroker.LED, 4), new AtomicLong(3)::decrementAndGet))
                .isEmpty();
        assertThatThrownBy(() -> reader.fetch(from(FuzzedBroker.LED, 9), () -> Long.MAX_VALUE))
                .isInstanceOfSatisfying(
                        LograftException.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE));
        assertThatThrownBy(() -> reader.fetch(from(FuzzedBroker.FOLLOWED, 0), () -> Long.MAX_VALUE))
                .isInstanceOfSatisfying(
                        LograftException.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.NOT_LEADER));
    }

    private static BatchSource.Request from(PartitionId id, long offset) {
        return new BatchSource.Request(id, offset, Isolation.COMMITTED, 1 << 10, Tenant.UNKNOWN);
    }
}
