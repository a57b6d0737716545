package io.lograft.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.ConnectionLimits;
import io.lograft.broker.budget.ConnectionLimitsConfig;
import io.lograft.broker.budget.HeapBudget;
import io.lograft.broker.budget.LimitRejectionCounter;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.WorkRequest;
import io.lograft.proto.v1.WorkResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ClientHeartbeatMonitorTest {
    private final List<ManagedChannel> channels = new ArrayList<>();
    private LoopbackGrpc grpc;

    @AfterEach
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        if (grpc != null) {
            grpc.close();
        }
    }

    @Test
    void theHeaderChoosesTheTimeoutWithinLimits() {
        assertThat(Stream.of("true", "", "-5", "0", "6000", "6001", "999999999999")
                        .map(ClientHeartbeatMonitor::allowedTicks))
                .containsExactly(30, 30, 30, 1, 6, 7, 3_600);
    }

    @Test
    @Tag("slow")
    void onlyAClientThatBreaksItsPromiseLosesItsConnection() throws Exception {
        TenantFairSharePool ample = new TenantFairSharePool(8 << 20);
        BrokerResourcePools budgets = new BrokerResourcePools(
                ample,
                ample,
                ample,
                ample,
                ample,
                ample,
                ample,
                ample,
                ample,
                2 << 20,
                new LimitRejectionCounter(),
                new HeapBudget(MemoryPlan.ofHeap(256 << 20)));
        ConnectionAdmission admission = new ConnectionAdmission(
                ConnectionLimitsConfig.DEFAULT, new ConnectionLimits(100, 40, 10, 10, 10), budgets, Optional.empty());
        grpc = LoopbackGrpc.start(
                new GrpcTransport(1, admission, Duration.ofMillis(50)), server -> server.addService(new Echo()));
        Metadata promise = new Metadata();
        promise.put(Metadata.Key.of(ClientHeartbeatMonitor.HEADER, Metadata.ASCII_STRING_MARSHALLER), "true");
        Client quiet = new Client(new Metadata());
        Client beating = new Client(promise);
        assertThat(List.of(quiet.beat(), beating.beat())).containsOnly(Status.Code.OK);
        Client frozen = new Client(promise);
        assertThat(frozen.beat()).isEqualTo(Status.Code.OK);

        while (frozen.answers.isEmpty()) {
            assertThat(beating.beat()).isEqualTo(Status.Code.OK);
        }

        assertThat(frozen.answers).containsExactly(Status.Code.UNAVAILABLE);
        assertThat(List.of(quiet.beat(), beating.beat())).containsOnly(Status.Code.OK);
    }

    /** A stream on a connection of its own. */
    private final class Client implements StreamObserver<WorkResponse> {
        final BlockingQueue<Status.Code> answers = new LinkedBlockingQueue<>();
        private final StreamObserver<WorkRequest> requests;

        Client(Metadata headers) {
            channels.add(grpc.transport().channel("127.0.0.1", grpc.server().getPort()));
            requests = LogServiceGrpc.newStub(channels.getLast())
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .work(this);
        }

        Status.Code beat() throws InterruptedException {
            requests.onNext(WorkRequest.getDefaultInstance());
            return answers.take();
        }

        @Override
        public void onNext(WorkResponse response) {
            answers.add(Status.Code.OK);
        }

        @Override
        public void onError(Throwable failure) {
            answers.add(Status.fromThrowable(failure).getCode());
        }

        @Override
        public void onCompleted() {
            answers.add(Status.Code.UNKNOWN);
        }
    }

    private static final class Echo extends LogServiceGrpc.LogServiceImplBase {
        @Override
        public StreamObserver<WorkRequest> work(StreamObserver<WorkResponse> responses) {
            return new StreamObserver<>() {
                @Override
                public void onNext(WorkRequest request) {
                    responses.onNext(WorkResponse.getDefaultInstance());
                }

                @Override
                public void onError(Throwable failure) {
                    // The client's side is what the test looks at.
                }

                @Override
                public void onCompleted() {
                    responses.onCompleted();
                }
            };
        }
    }
}
