package io.lograft.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.lograft.broker.api.NothingElse;
import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.log.PartitionFlushRound;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.broker.transport.LoopbackGrpc;
import io.lograft.broker.transport.MalformedGrpcRequestGuard;
import io.lograft.proto.v1.FetchPosition;
import io.lograft.proto.v1.FetchRequest;
import io.lograft.proto.v1.FetchResponse;
import io.lograft.proto.v1.FetchServiceGrpc;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.wire.WireBytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Consumers read a file, which is several times as large as the read cache, over real connections. */
@Timeout(60)
final class FetchServiceApiTest {
    private static final int BATCHES = 200;
    private static final long FIRST_OFFSET = 4;

    private final FuzzedBroker broker = new FuzzedBroker();
    private ByteString written;
    private LoopbackGrpc grpc;

    @BeforeEach
    void start() throws IOException {
        written = CompletableFuture.supplyAsync(this::append, broker.loop()).join();
        broker.lead(FuzzedBroker.LEADER_EPOCH + 1, false);
        assertThat(broker.registry().find(FuzzedBroker.LED).orElseThrow().view().highWatermark())
                .isEqualTo(FIRST_OFFSET + BATCHES);
        FetchServiceApi service = new FetchServiceApi(
                new GrpcFetchSession.Environment(
                        broker.reader(new NothingElse(), FetchBatchSource.LOCAL),
                        new NothingElse(),
                        BrokerMetrics.NONE,
                        new FetchSendBufferLimiter(1 << 30)),
                broker.loops());
        grpc = LoopbackGrpc.start(
                new GrpcTransport(1),
                server -> server.addService(MalformedGrpcRequestGuard.around(service.bindService())));
    }

    private ByteString append() {
        PartitionLog log =
                broker.registry().find(FuzzedBroker.LED).orElseThrow().log();
        Random random = new Random(1);
        ByteString all = ByteString.EMPTY;
        try {
            for (int i = 0; i < BATCHES; i++) {
                byte[] value = new byte[60_000];
                random.nextBytes(value);
                BatchBuilder builder = new BatchBuilder(1 << 16);
                builder.append(1_000, null, value);
                byte[] batch = builder.build(BatchOptions.plain(Compression.NONE));
                log.appendAsLeader(ByteBuffer.wrap(batch), FuzzedBroker.LEADER_EPOCH, 1_000_000);
                all = all.concat(ByteString.copyFrom(batch));
            }
            PartitionFlushRound round = log.beginFlush();
            round.run();
            assertThat(log.completeFlush(round)).isTrue();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return all;
    }

    @AfterEach
    void stop() {
        grpc.close();
        broker.settle();
        long lentBytes = broker.buffers().lentBytes();
        broker.close();
        assertThat(lentBytes).as("lent after all connections have ended").isZero();
    }

    @Test
    void theUnsentRecordsOfAFrozenConsumerStayIntactWhileOthersRead() throws InterruptedException {
        Reader frozen = new Reader();
        frozen.readOne();

        new Reader().readRest();

        frozen.readRest();
    }

    @Test
    void frozenAndCancelledConsumersDoNotStopOthers() throws InterruptedException {
        for (int i = 0; i < 4; i++) {
            Reader stuck = new Reader();
            stuck.readOne();
            if (i % 2 == 0) {
                stuck.call.cancel("gone", null);
            }
        }

        new Reader().readRest();
    }

    private final class Reader extends ClientCall.Listener<FetchResponse> {
        private final BlockingQueue<FetchResponse> responses = new LinkedBlockingQueue<>();
        private final ClientCall<FetchRequest, FetchResponse> call =
                grpc.channel().newCall(FetchServiceGrpc.getFetchMethod(), CallOptions.DEFAULT);
        private int position;

        Reader() {
            call.start(this, new Metadata());
            call.sendMessage(FetchRequest.newBuilder()
                    .setCreditBytes(1 << 30)
                    .addAssign(FetchPosition.newBuilder()
                            .setTopicId(WireBytes.topicId(FuzzedBroker.TOPIC))
                            .setOffset(FIRST_OFFSET)
                            .setCurrentLeaderEpoch(-1)
                            .setLastReadEpoch(-1))
                    .build());
        }

        @Override
        public void onMessage(FetchResponse response) {
            responses.add(response);
        }

        void readOne() throws InterruptedException {
            call.request(1);
            ByteString records = responses.take().getPartitions(0).getRecords();
            boolean isIntact = !records.isEmpty() && written.substring(position).startsWith(records);
            assertThat(isIntact)
                    .as("the records from byte %d on are intact", position)
                    .isTrue();
            position += records.size();
        }

        void readRest() throws InterruptedException {
            while (position < written.size()) {
                readOne();
            }
        }
    }
}
