package io.lograft.broker.gateway;

import io.lograft.broker.access.RenewableCaller;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.HeapAccount;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.fuzz.FuzzChecks;
import io.lograft.broker.fuzz.FuzzedService;
import io.lograft.broker.gateway.queue.SimpleApiQueueClient;
import io.lograft.broker.gateway.read.BatchSource;
import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.client.ConsumedRecords;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Credentials;
import io.lograft.client.ProducerRecord;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.Failure;
import io.lograft.proto.v1.LogRecord;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.TransactRequest;
import io.lograft.proto.v1.TransactResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;

/**
 * Calls of the simple API, from the bytes to what its gateway gets, and back. There is a cluster behind the gateway that has
 * every topic and takes every record. The SDK, which carries calls out in a broker, is asked only whether it would begin:
 * there is nobody where it connects to. See {@link FuzzedService}.
 */
public final class LogServiceFuzz {
    private static final BrokerResourcePools BUDGETS = BrokerResourcePools.ofThisProcess();
    private static final EmbeddedConsumerMemoryBudget READING = new EmbeddedConsumerMemoryBudget(BUDGETS);
    private static final int EXPANDED_BYTES_MAX = 1 << 20;
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private static final EmbeddedSdkSimpleApiBackend SDK = connected();

    private LogServiceFuzz() {}

    public static void fuzzerTestOneInput(byte[] input) {
        FuzzChecks.withinMemory(input.length, EXPANDED_BYTES_MAX, () -> {
            ConcurrentLinkedQueue<Throwable> broken = new ConcurrentLinkedQueue<>();
            try (LogServiceApi service = new LogServiceApi(
                    new EverythingGoes(),
                    Optional.of(new SimpleApiQueueClient(user -> {
                        throw new AssertionError("no queue is used here");
                    })),
                    tickets -> CompletableFuture.completedFuture(null),
                    MemoryPlan.ofHeap(128 << 20).simpleApi(),
                    BUDGETS,
                    READING,
                    broken::add)) {
                new FuzzedService(service.bindService(), () -> {}).call(input);
            }
            if (!broken.isEmpty()) {
                throw new AssertionError("this would end the process", broken.peek());
            }
        });
    }

    /** Nothing listens on this port. Made before the first input, whose time it would take; closed with the process. */
    private static EmbeddedSdkSimpleApiBackend connected() {
        EmbeddedSdkSimpleApiBackend sdk = new EmbeddedSdkSimpleApiBackend(
                new EmbeddedClientFactory(() -> "127.0.0.1:1", Credentials.none(), ""),
                new BatchSource() {
                    @Override
                    public Optional<TopicId> topicId(String name) {
                        return Optional.empty();
                    }

                    @Override
                    public Optional<Chunk> fetch(Request request, LongSupplier timeLeftMs) {
                        throw new AssertionError("no partition is read here");
                    }
                },
                new UnservedRequestTracker(() -> 0),
                HeapAccount.NONE);
        sdk.writer("", Optional.empty(), Tenant.UNKNOWN).close();
        sdk.reader(
                        SubscribeRequest.Start.getDefaultInstance(),
                        SimpleApiMemberIdentity.UNKNOWN,
                        READING.open(Tenant.at("here")))
                .close();
        return sdk;
    }

    private static LogRecord record(String topic, int partition, long offset) {
        return LogRecord.newBuilder()
                .setTopic(topic)
                .setPartition(partition)
                .setOffset(offset)
                .build();
    }

    private static final class EverythingGoes implements SimpleApiBackend {
        @Override
        public Written write(ProducerRecord record) {
            return new Written(record.partition(), 7, record.timestampMs(), false);
        }

        @Override
        public PublishStreamWriter writer(String producerName, Optional<RenewableCaller> user, Tenant tenant) {
            SDK.writer(producerName, user, tenant).close();
            return new Writer(this);
        }

        @Override
        public List<Long> lastSequences(String producerName, String topic, Optional<RenewableCaller> user) {
            return List.of(7L, 0L);
        }

        @Override
        public TransactResponse transact(TransactRequest request) {
            return TransactResponse.getDefaultInstance();
        }

        @Override
        public SubscribeStreamReader reader(
                SubscribeRequest.Start start,
                SimpleApiMemberIdentity client,
                EmbeddedConsumerMemoryBudget.ConsumerMemory memory) {
            SDK.reader(start, client, memory).close();
            if (!start.getTopicPattern().isEmpty()) {
                EmbeddedSdkSubscribeReader.checkPattern(start);
            }
            return new Reader(new FakeReader().madeFor(start));
        }

        @Override
        public Read read(
                TopicPartition partition,
                long offset,
                Limits limits,
                EmbeddedConsumerMemoryBudget.ConsumerMemory memory) {
            return new Read(List.of(record(partition.topic(), partition.partition(), offset)), offset, 0, 0);
        }

        @Override
        public void close() {
            // Nothing of its own to close.
        }
    }

    private record Writer(SimpleApiBackend gateway) implements PublishStreamWriter {
        @Override
        public void write(ProducerRecord record, long sequence, ResultCallback answer) {
            answer.written(gateway.write(record));
        }

        @Override
        public void close() {
            // Nothing of its own to close.
        }
    }

    /** One partition comes, has a record, and goes; commits are done at once. */
    private record Reader(FakeReader fake) implements SubscribeStreamReader {
        @Override
        public void begin(AssignmentListener partitions) {
            fake.begin(partitions);
            fake.come(Map.of(ORDERS, 3L));
            fake.give(ConsumedRecords.of(ORDERS, 3, 0, null, null), ConsumedRecords.of(ORDERS, 4, 0, null, null));
            fake.revoke(Set.of(ORDERS));
        }

        @Override
        public List<ConsumerRecord> poll(long waitMs) {
            return fake.poll(waitMs);
        }

        @Override
        public Optional<TopicId> topicId(TopicPartition partition) {
            return fake.topicId(partition);
        }

        @Override
        public void pause(Collection<TopicPartition> partitions) {
            fake.pause(partitions);
        }

        @Override
        public void hold(Collection<TopicPartition> partitions, Collection<ConsumerRecord> dropped) {
            fake.hold(partitions, dropped);
        }

        @Override
        public Map<TopicPartition, Long> seek(Map<TopicPartition, SubscribeRequest.SeekTarget> targets) {
            return fake.seek(targets);
        }

        @Override
        public boolean isAtEnd() {
            return fake.isAtEnd();
        }

        @Override
        public void resume(Collection<TopicPartition> partitions) {
            fake.resume(partitions);
        }

        @Override
        public CompletableFuture<Failure> commit(Map<TopicPartition, Long> offsets) {
            CompletableFuture<Failure> outcome = fake.commit(offsets);
            outcome.complete(null);
            return outcome;
        }

        @Override
        public boolean isMemoryWanted() {
            return false;
        }

        @Override
        public void pauseAndRewind(Collection<ConsumerRecord> dropped) {
            throw new AssertionError("no memory was wanted");
        }

        @Override
        public void wakeUp() {
            fake.wakeUp();
        }

        @Override
        public void close() {
            fake.close();
        }
    }
}
