package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.OffsetReset;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.client.queue.Delivery;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.client.queue.QueueKeys;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.SubscribeResponse;
import io.lograft.wire.CallHeaders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What becomes of open streams and connections when rights change. */
abstract class RevocationCases {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration PROMISED = Duration.ofSeconds(1);

    private final SecureCluster cluster = SecureClusterTest.cluster();

    @ParameterizedTest
    @CsvSource({
        "revoked, 'revoke revoked read,write revoked', TOPIC_AUTHORIZATION_FAILED",
        "blocked, block blocked, is blocked",
        "renewed, user add renewed --generate, password is wrong"
    })
    void readersOfEveryProtocolGetNothingThatIsWrittenASecondLater(String user, String change, String complaint)
            throws Exception {
        Map<String, Object> settings = cluster.kafkaSettings(cluster.userWithTopic(user));
        // The fetch waits at the broker while the right goes.
        settings.putAll(Map.of("auto.offset.reset", "earliest", "fetch.max.wait.ms", 3_000));
        write(user, "before");
        try (Lograft client =
                        cluster.connect(Credentials.of(cluster.stranger()).withPassword(user, SecureCluster.PASSWORD));
                KafkaConsumer<String, String> kafka =
                        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
                Subscription simple = new Subscription(SecureCluster.basic(user), fromStart(user))) {
            Consumer sdk = client.consumer(
                    ConsumerOptions.builder().offsetReset(OffsetReset.EARLIEST).build());
            sdk.assign(new TopicPartition(user, 0));
            kafka.assign(List.of(new org.apache.kafka.common.TopicPartition(user, 0)));
            Eventually.holds(
                    Operator.WAIT, "the SDK reads", () -> !sdk.poll(POLL).isEmpty());
            Eventually.holds(
                    Operator.WAIT,
                    "Kafka's client reads",
                    () -> !kafka.poll(POLL).isEmpty());
            assertThat(simple.next()).isEqualTo("before");

            cluster.operator.runs("security " + change);
            cluster.settle();
            Thread.sleep(PROMISED);
            write(user, "after");

            assertThatThrownBy(() -> sdk.poll(Operator.WAIT)).hasMessageContaining(complaint);
            assertThatThrownBy(() -> kafka.poll(Operator.WAIT))
                    .isInstanceOfAny(AuthorizationException.class, AuthenticationException.class);
            assertThatThrownBy(simple::next).hasMessageContaining("the call was ended");
            if (user.equals("revoked")) {
                cluster.put(AccessRule.allow(user, Operation.READ, user));
                Eventually.holds(
                        Operator.WAIT, "the SDK reads on", () -> !sdk.poll(POLL).isEmpty());
            }
        }
    }

    @Test
    void aWorkerThatLosesItsQueueStopsAndItsLeasesReturn() throws Exception {
        try (Lograft client = cluster.connect(Credentials.of(cluster.userWithTopic("worker")));
                QueueConsumer successor = cluster.admin().queue("chores")) {
            cluster.put(AccessRule.allow("worker", Operation.READ, "group:chores"));
            cluster.admin().queues().create(NewQueue.of("chores", "worker").withSetting(QueueKeys.LEASE, "600000"));
            write("worker", "held");
            QueueConsumer worker = client.queue("chores").subscribe();
            Delivery held = worker.receive(Operator.WAIT).getFirst();

            cluster.operator.runs("security revoke worker read group:chores");

            assertThatThrownBy(() -> worker.receive(Operator.WAIT)).hasMessageContaining("GROUP_AUTHORIZATION_FAILED");
            assertThatThrownBy(() -> held.ack().join()).hasMessageContaining("GROUP_AUTHORIZATION_FAILED");
            assertThat(successor.subscribe().receive(Operator.WAIT).getFirst().attempt())
                    .isEqualTo(2);
        }
    }

    @Test
    void aStreamEndsWithItsToken() throws Exception {
        cluster.userWithTopic("brief");
        try (Subscription simple =
                new Subscription("Bearer " + cluster.token("brief", Duration.ofSeconds(3)), fromStart("brief"))) {
            assertThatThrownBy(simple::next).hasMessageContaining("the token of User:brief expired");
        }
    }

    @Test
    void aProducerLosesATopicAndGetsItBack() throws Exception {
        try (Lograft client = cluster.connect(Credentials.of(cluster.userWithTopic("writer")))) {
            Producer producer = client.producer();
            ProducerRecord record = ProducerRecord.of("writer", "x");
            producer.send(record).join();
            // Without read the topic is hidden, too.
            for (String operations : List.of("write", "write,read")) {
                cluster.operator.runs("security revoke writer " + operations + " writer");
                cluster.settle();
                assertThatThrownBy(() -> producer.send(record).join())
                        .hasMessageContaining("may not write topic:writer");
                cluster.operator.runs("security grant writer " + operations + " writer");
                cluster.settle();
                producer.send(record).join();
            }
            assertThat(producer.send(record).join().offset()).isEqualTo(3);
        }
    }

    @Test
    void aPatternMatchesWhatItsUserMaySee() throws Exception {
        cluster.userWithTopic("pattern");
        cluster.operator.runs("topic create pattern-later");
        write("pattern-later", "later");
        write("pattern", "first");
        try (Subscription simple = new Subscription(
                SecureCluster.basic("pattern"),
                SubscribeRequest.Start.newBuilder().setGroup("pattern").setTopicPattern(".*"))) {
            assertThat(simple.next()).isEqualTo("first");
            assertThat(cluster.operator.runs("group describe pattern")).doesNotContain("pattern-later");
            cluster.put(AccessRule.allow("pattern", Operation.READ, "pattern-*"));
            assertThat(simple.next()).isEqualTo("later");
        }
    }

    @Test
    void aConsumerWithAPatternLearnsOfATopicThatItMaySeeButNotRead() throws Exception {
        Path user = cluster.userWithTopic("seeing");
        cluster.operator.runs("topic create seeing-only");
        cluster.put(AccessRule.allow("seeing", Operation.DESCRIBE, "seeing-only"));
        Map<String, Object> settings = cluster.kafkaSettings(user);
        settings.putAll(Map.of("group.id", "seeing-kafka", "group.protocol", "consumer"));
        try (Lograft client = cluster.connect(Credentials.of(user));
                Consumer sdk = client.consumer("seeing-sdk");
                KafkaConsumer<String, String> kafka =
                        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            sdk.subscribe(Pattern.compile("seeing.*"));
            kafka.subscribe(new SubscriptionPattern("seeing.*"));

            assertThatThrownBy(() -> sdk.poll(Operator.WAIT)).hasMessageContaining("may not read topic:seeing-only");
            assertThatThrownBy(() -> kafka.poll(Operator.WAIT))
                    .isInstanceOf(TopicAuthorizationException.class)
                    .hasMessageContaining("seeing-only");
        }
    }

    @Test
    void aRuleReservesAProducersName() throws Exception {
        try (Lograft client = cluster.connect(Credentials.of(cluster.userWithTopic("named")))) {
            cluster.put(
                    AccessRule.allow("named", Operation.WRITE, "transactional-id:own"),
                    AccessRule.allow("other", Operation.WRITE, "transactional-id:theirs"));
            ProducerRecord record = ProducerRecord.of("named", "x");
            assertThatThrownBy(() -> client.namedProducer("theirs", ProducerOptions.defaults())
                            .send(record, 1)
                            .join())
                    .hasMessageContaining("may not write transactional-id:theirs");
            assertThat(client.namedProducer("own", ProducerOptions.defaults())
                            .send(record, 1)
                            .join()
                            .offset())
                    .isZero();
        }
    }

    private void write(String topic, String value) {
        try (Producer producer = cluster.admin().producer()) {
            producer.send(ProducerRecord.of(topic, value)).join();
        }
    }

    private static SubscribeRequest.Start.Builder fromStart(String topic) {
        return SubscribeRequest.Start.newBuilder()
                .addPositions(SubscribeRequest.Position.newBuilder().setTopic(topic));
    }

    /** A stream of the simple API. */
    private final class Subscription implements AutoCloseable {
        private final ManagedChannel channel = SecureCluster.channel(cluster.brokers.address(1), cluster.stranger());
        private final BlockingClientCall<SubscribeRequest, SubscribeResponse> call;

        Subscription(String authorization, SubscribeRequest.Start.Builder start) throws Exception {
            Metadata headers = new Metadata();
            headers.put(CallHeaders.AUTHORIZATION, authorization);
            call = LogServiceGrpc.newBlockingV2Stub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .subscribe();
            call.write(SubscribeRequest.newBuilder()
                    .setStart(start.setCreditBytes(1 << 20))
                    .build());
        }

        String next() throws Exception {
            SubscribeResponse answer = call.read(1, TimeUnit.MINUTES);
            return answer.getRecordsCount() == 0
                    ? next()
                    : answer.getRecords(0).getValue().toStringUtf8();
        }

        @Override
        public void close() {
            channel.shutdownNow();
        }
    }
}
