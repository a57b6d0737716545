package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.lograft.client.Lograft;
import io.lograft.client.NamedProducer;
import io.lograft.client.NewTopic;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.client.RecordMetadata;
import io.lograft.it.fixtures.LiveSegments;
import io.lograft.it.fixtures.RawCalls;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.ErrorCode;
import io.lograft.proto.v1.LastSequencesRequest;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishRequest;
import io.lograft.proto.v1.PublishResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** That no record of a producer with a name is taken for written before it was, by the SDK and by the simple API. */
@Tag("clients")
class NamedRecordsTest {
    private static final String NAME = "till-4";

    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    @Test
    void aStreamBehindARecordWithoutATopicWritesNothingAndTheNextOneAll() throws Exception {
        try (RawCalls calls = new RawCalls(shared.brokers().address(1));
                Lograft cluster = Lograft.connect(shared.bootstrap())) {
            Publishing first = new Publishing(calls);
            first.send(1);
            assertThat(first.next().getFailure().getCode()).isEqualTo(ErrorCode.ERROR_CODE_UNKNOWN_TOPIC);
            cluster.admin().createTopic(NewTopic.of("late").withPartitions(1));
            for (int i = 2; i <= 4; i++) {
                first.send(i);
                assertThat(first.next().getFailure().getMessage()).contains("from sequence 1 on");
            }

            Publishing second = new Publishing(calls);
            for (int i = 1; i <= 4; i++) {
                second.send(i);
                PublishResponse answer = second.next();
                assertThat(answer.hasFailure()).as(answer.toString()).isFalse();
                assertThat(answer.getDuplicate()).isFalse();
                assertThat(answer.getOffset()).isEqualTo(i - 1);
            }

            assertThat(LogServiceGrpc.newBlockingStub(calls.channel())
                            .lastSequences(LastSequencesRequest.newBuilder()
                                    .setTopic("late")
                                    .setProducerName(NAME)
                                    .build())
                            .getSequencesList())
                    .containsExactly(4L);
            assertThat(cluster.lastSequences(NAME, "late")).isEqualTo(Map.of(new TopicPartition("late", 0), 4L));
        }
    }

    @Test
    void anOldSequenceIsWrittenSkippedOrUnverified() {
        try (Lograft cluster = Lograft.connect(shared.bootstrap())) {
            cluster.admin().createTopic(NewTopic.of("outbox").withPartitions(1));
            ProducerRecord row = ProducerRecord.of("outbox", "a row");
            try (NamedProducer relay = cluster.namedProducer(NAME)) {
                for (int id = 1; id <= 55; id++) {
                    if (id != 5) {
                        relay.send(row, id).join();
                    }
                }
            }

            try (NamedProducer relay = cluster.namedProducer(NAME)) {
                CompletableFuture<RecordMetadata> old = relay.send(row, 4);
                CompletableFuture<RecordMetadata> late = relay.send(row, 5);
                CompletableFuture<RecordMetadata> recent = relay.send(row, 55);
                CompletableFuture<RecordMetadata> renumbered = relay.send(row, 56);

                assertThat(old.join().isUnverified()).isTrue();
                assertThatThrownBy(late::join)
                        .hasMessageContaining("OUT_OF_ORDER_SEQUENCE")
                        .hasMessageContaining("skipped sequence 5 ");
                assertThat(recent.join().isDuplicate()).isTrue();
                assertThat(recent.join().offset()).isEqualTo(53);
                assertThat(renumbered.join().offset()).isEqualTo(54);
            }
        }
    }

    @Test
    void recordsOverManyPartitionsAreWrittenInFullBatches() throws Exception {
        int records = 20_000;
        try (Lograft cluster = Lograft.connect(shared.bootstrap())) {
            cluster.admin().createTopic(NewTopic.of("orders").withPartitions(6));
            List<CompletableFuture<RecordMetadata>> sent = new ArrayList<>();
            try (NamedProducer producer = cluster.namedProducer(NAME, ProducerOptions.defaults())) {
                for (int i = 1; i <= records; i++) {
                    sent.add(producer.send(ProducerRecord.of("orders", "key " + i, "order " + i), i));
                }
            }
            assertThat(sent).allMatch(one -> !one.join().isDuplicate());
        }
        int batches = 0;
        for (int partition = 0; partition < 6; partition++) {
            batches += batchesIn(shared.brokers().logDirectory(1).resolve("orders-" + partition));
        }
        System.out.println("named producer: " + records + " records over 6 partitions in " + batches + " batches");
        assertThat(batches).isLessThan(records / 20);
    }

    private static int batchesIn(Path partition) throws IOException {
        int count = 0;
        try (Stream<Path> files = Files.list(partition)) {
            for (Path file :
                    files.filter(name -> name.toString().endsWith(".log")).toList()) {
                count += LiveSegments.headers(file).size();
            }
        }
        return count;
    }

    /** A Publish stream whose answers are waited for one by one. */
    private static final class Publishing implements StreamObserver<PublishResponse> {
        private final StreamObserver<PublishRequest> requests;
        private CompletableFuture<PublishResponse> answer = new CompletableFuture<>();
        private boolean isNamed;

        Publishing(RawCalls calls) {
            requests = LogServiceGrpc.newStub(calls.channel()).publish(this);
        }

        void send(int sequence) {
            PublishRequest.Builder request = PublishRequest.newBuilder()
                    .setTopic("late")
                    .setSequence(sequence)
                    .setRecord(NewRecord.newBuilder().setValue(ByteString.copyFromUtf8("record " + sequence)));
            requests.onNext((isNamed ? request : request.setProducerName(NAME)).build());
            isNamed = true;
        }

        PublishResponse next() throws Exception {
            PublishResponse next = answer.get(30, TimeUnit.SECONDS);
            answer = new CompletableFuture<>();
            return next;
        }

        @Override
        public void onNext(PublishResponse response) {
            answer.complete(response);
        }

        @Override
        public void onError(Throwable failure) {
            answer.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            // The test has all answers that it waits for.
        }
    }
}
