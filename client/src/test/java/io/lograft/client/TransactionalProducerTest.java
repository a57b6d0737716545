package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.stub.StreamObserver;
import io.lograft.client.fake.FakeCluster;
import io.lograft.proto.v1.BrokerEndpoint;
import io.lograft.proto.v1.EndTransactionRequest;
import io.lograft.proto.v1.EndTransactionResponse;
import io.lograft.proto.v1.FindTransactionCoordinatorRequest;
import io.lograft.proto.v1.FindTransactionCoordinatorResponse;
import io.lograft.proto.v1.InitTransactionsRequest;
import io.lograft.proto.v1.InitTransactionsResponse;
import io.lograft.proto.v1.TransactionServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A transactional producer, against a coordinator that grants everything. */
@Timeout(60)
class TransactionalProducerTest {
    private final List<Boolean> endsByCommit = new CopyOnWriteArrayList<>();

    @Test
    void aPartitionerThatThrowsFailsTheTransaction() {
        ProducerOptions options = ProducerOptions.builder()
                .partitioner((record, count) -> {
                    throw new IllegalArgumentException("no such customer");
                })
                .build();
        try (FakeCluster brokers = new FakeCluster(1, id -> List.of(new Granting()));
                Lograft cluster = Lograft.connect(brokers.bootstrap());
                TransactionalProducer producer = cluster.transactionalProducer("pay", Duration.ofMinutes(1), options)) {
            brokers.createTopic("orders", 1);
            producer.begin();

            assertThatThrownBy(() -> producer.send(ProducerRecord.of("orders", "a")))
                    .hasMessage("no such customer");
            assertThatThrownBy(producer::commit)
                    .isInstanceOfSatisfying(
                            TransactionException.class,
                            e -> assertThat(e.remedy()).isEqualTo(TransactionException.Remedy.ABORT));
            producer.abort();
            producer.begin();
            assertThat(endsByCommit).containsExactly(false);
        }
    }

    private final class Granting extends TransactionServiceGrpc.TransactionServiceImplBase {
        @Override
        public void findTransactionCoordinator(
                FindTransactionCoordinatorRequest request, StreamObserver<FindTransactionCoordinatorResponse> out) {
            out.onNext(FindTransactionCoordinatorResponse.newBuilder()
                    .setCoordinator(BrokerEndpoint.newBuilder().setBrokerId(1).setHost("127.0.0.1"))
                    .build());
            out.onCompleted();
        }

        @Override
        public void initTransactions(InitTransactionsRequest request, StreamObserver<InitTransactionsResponse> out) {
            out.onNext(InitTransactionsResponse.getDefaultInstance());
            out.onCompleted();
        }

        @Override
        public void endTransaction(EndTransactionRequest request, StreamObserver<EndTransactionResponse> out) {
            endsByCommit.add(request.getCommit());
            out.onNext(EndTransactionResponse.getDefaultInstance());
            out.onCompleted();
        }
    }
}
