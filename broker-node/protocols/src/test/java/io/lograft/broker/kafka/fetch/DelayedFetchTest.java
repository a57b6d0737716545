package io.lograft.broker.kafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.LimitRejectionCounter;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.kafka.SampleRequests;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.kafka.connection.FetchResponseRecords;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How much a fetch reads, how long it waits, and how long the broker keeps its records. */
final class DelayedFetchTest {
    private static final int MEMORY_BYTES = 2_700;
    private static final short VERSION = ApiKeys.FETCH.latestVersion(false);

    private final ServedBroker broker = new ServedBroker(MEMORY_BYTES);
    private final EmbeddedChannel client = broker.connect();

    @AfterEach
    void stop() {
        client.close();
        broker.close();
    }

    @Test
    void oneConnectionReadsFarMoreThanTheMemoryHolds() {
        int bytes = read(request());
        assertThat(bytes).isPositive();
        for (int total = 0; total < 10 * MEMORY_BYTES; total += bytes) {
            assertThat(read(request())).isEqualTo(bytes);
        }
    }

    @Test
    void unreadAnswersCountUntilTheirConnectionsEnd() {
        int bytes = read(request());
        List<EmbeddedChannel> stalled = new ArrayList<>();
        for (int total = 0; total < MEMORY_BYTES; total += bytes) {
            EmbeddedChannel consumer = broker.connect();
            consumer.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
                @Override
                public void flush(ChannelHandlerContext context) {}
            });
            broker.send(consumer, SampleRequests.frame(ApiKeys.FETCH, VERSION, request()));
            stalled.add(consumer);
        }
        assertThat(read(request())).isZero();
        stalled.forEach(EmbeddedChannel::close);
        assertThat(read(request())).isEqualTo(bytes);
    }

    @Test
    void aFetchThatWaitsForMemoryTakesThatOfAClientWhichDoesNotRead() {
        int bytes = read(request());
        List<EmbeddedChannel> stalled = new ArrayList<>();
        while (broker.refusals.of(OverloadLimitName.FETCH_MEMORY) == 0) {
            assertThat(stalled).hasSizeLessThan(MEMORY_BYTES);
            EmbeddedChannel consumer = broker.connect();
            consumer.freezeTime();
            consumer.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
                @Override
                public void flush(ChannelHandlerContext context) {}
            });
            broker.send(consumer, SampleRequests.frame(ApiKeys.FETCH, VERSION, request()));
            stalled.add(consumer);
        }
        assertThat(read(request())).isZero();
        assertThat(stalled).allMatch(EmbeddedChannel::isOpen);

        for (EmbeddedChannel consumer : stalled) {
            consumer.advanceTimeBy(FetchMemoryLimiter.UNREAD_MS_MIN, TimeUnit.MILLISECONDS);
            consumer.runScheduledPendingTasks();
        }
        assertThat(stalled).as("nobody waits now").allMatch(EmbeddedChannel::isOpen);
        assertThat(read(request())).isZero();
        stalled.forEach(EmbeddedChannel::runPendingTasks);

        assertThat(stalled).filteredOn(consumer -> !consumer.isOpen()).hasSize(1);
        assertThat(read(request())).isBetween(1, bytes);
        stalled.forEach(EmbeddedChannel::close);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 500})
    void hundredsOfStalledConsumersLeaveRoomForOthers(int users) {
        FetchMemoryLimiter memory = new FetchMemoryLimiter(128 << 20, new LimitRejectionCounter());
        TenantFairSharePool.Lease reading = memory.lease(new Tenant("user 0"));
        assertThat(memory.responseBytesMax(reading)).isEqualTo(8 << 20);
        for (int consumer = 0; consumer < 500; consumer++) {
            TenantFairSharePool.Lease stalled = memory.lease(new Tenant("user " + consumer % users));
            stalled.take(memory.responseBytesMax(stalled));
        }
        assertThat(memory.responseBytesMax(reading)).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {1 << 20, 23 << 20, 32 << 20})
    void unreadBatchesOfOneUserLeaveRoomForLargeAnswersToOthers(int batchBytes) {
        FetchMemoryLimiter memory = new FetchMemoryLimiter(64 << 20, new LimitRejectionCounter());
        TenantFairSharePool.Lease greedy = memory.lease(new Tenant("greedy"));
        while (memory.responseBytesMax(greedy) > 0 && batchBytes <= memory.firstBatchBytesMax(greedy)) {
            greedy.take(batchBytes);
        }
        assertThat(greedy.heldByTenant()).isBetween(32L << 20, 48L << 20);

        TenantFairSharePool.Lease other = memory.lease(new Tenant("other"));
        assertThat(memory.responseBytesMax(other)).isGreaterThanOrEqualTo(1 << 20);
        assertThat(memory.firstBatchBytesMax(other)).isGreaterThanOrEqualTo(batchBytes);
    }

    @Test
    void aFetchThatCanTakeNoMoreDoesNotWaitForItsMinimum() {
        int all = read(request());
        FetchRequestData request = request().setMinBytes(1 << 20).setMaxWaitMs(60_000);
        request.topics().getFirst().partitions().getFirst().setPartitionMaxBytes(all - 1);
        assertThat(read(request)).isBetween(1, all - 1);
    }

    /** The partition is named three times, and has two batches of one size. */
    @Test
    void onlyTheFirstBatchOfAnAnswerExceedsTheLimits() {
        int batch = FuzzedBroker.batch().length;

        assertThat(sizesRead(batch + batch / 2, batch)).containsExactly(batch, 0, 0);
        assertThat(sizesRead(1, batch)).containsExactly(batch, 0, 0);
        assertThat(sizesRead(1 << 20, batch - 1)).containsExactly(batch, 0, 0);
        assertThat(sizesRead(2 * batch, batch)).containsExactly(batch, batch, 0);
    }

    private static List<Integer> sizesRead(int bytesMax, int partitionBytesMax) {
        FetchRequestData request = request().setMaxBytes(bytesMax);
        var topic = request.topics().getFirst();
        topic.setPartitions(
                Collections.nCopies(3, topic.partitions().getFirst().setPartitionMaxBytes(partitionBytesMax)));
        try (ServedBroker roomy = new ServedBroker()) {
            return ((FetchResponseData) roomy.ask(ApiKeys.FETCH, request))
                    .responses().getFirst().partitions().stream()
                            .map(partition -> partition.records().sizeInBytes())
                            .toList();
        }
    }

    @Test
    void aFetchThatMayNotWaitForRecordsStillWaitsForTheDisk() {
        broker.diskReads().hold();
        broker.send(
                client, SampleRequests.frame(ApiKeys.FETCH, VERSION, request().setMaxWaitMs(0)));
        assertThat(answerCount()).isZero();

        broker.diskReads().runOne();
        broker.settle(client);

        assertThat(FetchResponseRecords.bytesIn(ServedBroker.answer(client, ApiKeys.FETCH, VERSION)))
                .isEqualTo(2 * FuzzedBroker.batch().length);
    }

    @Test
    void aFetchHasOneDiskReadAtATimeAndKeepsItsLimit() {
        int batch = FuzzedBroker.batch().length;
        FetchRequestData request = request().setMaxBytes(batch + batch / 2);
        var first = request.topics().getFirst().partitions().getFirst();
        request.topics().getFirst().setPartitions(List.of(first.duplicate().setFetchOffset(2), first));
        broker.diskReads().hold();
        broker.send(client, SampleRequests.frame(ApiKeys.FETCH, VERSION, request));

        for (int i = 0; i < 2; i++) {
            assertThat(broker.diskReads().heldCount()).isOne();
            broker.diskReads().runOne();
            broker.settle(client);
        }

        assertThat(FetchResponseRecords.bytesIn(ServedBroker.answer(client, ApiKeys.FETCH, VERSION)))
                .isEqualTo(batch);
        assertThat(broker.diskReads().heldCount()).isZero();
    }

    /** The second disk read finds only a batch that does not fit, and a producer writes during that read. */
    @Test
    void aFullFetchIsAnsweredWhileItsPartitionIsWrittenTo() {
        int batch = FuzzedBroker.batch().length;
        FetchRequestData request = request().setMaxBytes(batch + batch / 2);
        var first = request.topics().getFirst().partitions().getFirst();
        request.topics().getFirst().setPartitions(List.of(first.duplicate().setFetchOffset(2), first));
        try (ServedBroker roomy = new ServedBroker()) {
            roomy.diskReads().hold();
            EmbeddedChannel consumer = roomy.send(SampleRequests.frame(ApiKeys.FETCH, VERSION, request));

            for (int i = 0; i < 2; i++) {
                roomy.ask(ApiKeys.PRODUCE, produce(new byte[batch]));
                roomy.diskReads().runOne();
                roomy.settle(consumer);
            }

            assertThat(roomy.diskReads().heldCount()).isZero();
            assertThat(FetchResponseRecords.bytesIn(ServedBroker.answer(consumer, ApiKeys.FETCH, VERSION)))
                    .isEqualTo(batch);
            consumer.close();
        }
    }

    @Test
    void manyConsumersTakeTurnsAtTheDisk() {
        try (ServedBroker roomy = new ServedBroker()) {
            roomy.diskReads().hold();
            List<EmbeddedChannel> consumers = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                consumers.add(roomy.send(SampleRequests.frame(ApiKeys.FETCH, VERSION, largeFetchFrom(0))));
            }
            assertThat(roomy.diskReads().heldCount()).isEqualTo(16);
            consumers.subList(0, 2).forEach(EmbeddedChannel::close);
            roomy.settle(consumers.getLast());

            for (EmbeddedChannel consumer : consumers) {
                roomy.diskReads().runOne();
                roomy.settle(consumer);
            }

            assertThat(roomy.diskReads().heldCount()).isZero();
            assertThat(consumers.subList(2, 20))
                    .noneMatch(consumer -> consumer.outboundMessages().isEmpty());
            consumers.forEach(EmbeddedChannel::close);
        }
    }

    @Test
    void aFullFetchDoesNotAskTheDiskForEachOfItsOtherPartitions() {
        int batch = FuzzedBroker.batch().length;
        FetchRequestData request = request().setMaxBytes(batch + batch / 2);
        var first = request.topics().getFirst().partitions().getFirst();
        List<FetchRequestData.FetchPartition> partitions = new ArrayList<>(Collections.nCopies(20, first));
        partitions.addFirst(first.duplicate().setFetchOffset(2));
        request.topics().getFirst().setPartitions(partitions);
        try (ServedBroker roomy = new ServedBroker()) {
            roomy.diskReads().hold();
            EmbeddedChannel consumer = roomy.send(SampleRequests.frame(ApiKeys.FETCH, VERSION, request));

            int readCount = 0;
            for (; roomy.diskReads().heldCount() > 0; readCount++) {
                roomy.diskReads().runOne();
                roomy.settle(consumer);
            }

            assertThat(readCount).isEqualTo(2);
            assertThat(FetchResponseRecords.bytesIn(ServedBroker.answer(consumer, ApiKeys.FETCH, VERSION)))
                    .isEqualTo(batch);
            consumer.close();
        }
    }

    @Test
    void aConnectionThatEndsDuringItsDiskReadHoldsNothing() {
        broker.diskReads().hold();
        EmbeddedChannel leaving = broker.connect();
        broker.send(leaving, waitingFetch());
        leaving.close();
        broker.settle(client);

        broker.diskReads().runOne();

        assertThat(broker.lentBytes()).isZero();
    }

    @Test
    void aFetchOfNoPartitionDoesNotWait() {
        broker.send(client, SampleRequests.frame(ApiKeys.FETCH, VERSION, endOfSession()));
        assertThat(answerCount()).isOne();
    }

    @Test
    void aFetchThatWaitsDoesNotHoldUpAnotherRequest() {
        broker.send(client, waitingFetch());
        assertThat(answerCount()).isZero();
        broker.send(client, SampleRequests.frame(ApiKeys.LIST_OFFSETS, ApiKeys.LIST_OFFSETS.latestVersion(false)));
        assertThat(answerCount()).isEqualTo(2);
    }

    @Test
    void onlyARequestOfAnotherKindEndsTheWaitOfSeveralFetches() {
        broker.send(client, waitingFetch());
        broker.send(client, waitingFetch());
        assertThat(answerCount()).isZero();
        broker.send(client, SampleRequests.frame(ApiKeys.METADATA, ApiKeys.METADATA.latestVersion(false)));
        broker.send(client, waitingFetch());
        assertThat(answerCount()).isEqualTo(3);
    }

    @Test
    void aFetchThatEndsEarlyHandsOutWhatItHas() {
        int all = read(request());
        broker.send(client, waitingFetch());
        broker.send(client, SampleRequests.frame(ApiKeys.METADATA, ApiKeys.METADATA.latestVersion(false)));
        assertThat(FetchResponseRecords.bytesIn(ServedBroker.answer(client, ApiKeys.FETCH, VERSION)))
                .isEqualTo(all);
    }

    @Test
    void aBatchAboveAllLimitsIsHandedOut() {
        FetchRequestData request = request().setMaxBytes(0);
        request.topics().getFirst().partitions().getFirst().setPartitionMaxBytes(0);
        assertThat(read(request)).isPositive();
    }

    @Test
    void anUnsentAnswerKeepsItsRecordsWhileOthersAreRead() {
        try (ServedBroker roomy = new ServedBroker()) {
            for (int i = 0; i < 3; i++) {
                roomy.ask(ApiKeys.PRODUCE, produce(new byte[50_000]));
            }
            List<ByteBuf> unsent = new ArrayList<>();
            EmbeddedChannel stalled = roomy.connect();
            stalled.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
                @Override
                public void write(ChannelHandlerContext context, Object part, ChannelPromise never) {
                    unsent.add((ByteBuf) part);
                }
            });
            roomy.send(stalled, SampleRequests.frame(ApiKeys.FETCH, VERSION, largeFetchFrom(0)));
            ByteBuf records = unsent.get(1);
            assertThat(records.isDirect()).as("read into a lent buffer").isTrue();
            byte[] before = ByteBufUtil.getBytes(records);

            assertThat(FetchResponseRecords.bytesIn(roomy.ask(ApiKeys.FETCH, largeFetchFrom(2))))
                    .isGreaterThan(150_000);

            assertThat(ByteBufUtil.getBytes(records)).isEqualTo(before);
            stalled.close();
        }
    }

    @Test
    void anAnswerHoldsTheReadCacheUntilItIsSentOrItsConnectionEnds() {
        read(request());
        broker.settle(client);
        assertThat(broker.lentBytes()).isZero();

        EmbeddedChannel stalled = broker.connect();
        stalled.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {}
        });
        broker.send(stalled, SampleRequests.frame(ApiKeys.FETCH, VERSION, request()));
        assertThat(broker.lentBytes()).isPositive();

        stalled.close();
        broker.settle(client);
        assertThat(broker.lentBytes()).isZero();
    }

    @Test
    void aFetchThatWaitsHoldsTheReadCacheUntilItsConnectionEnds() {
        EmbeddedChannel leaving = broker.connect();
        broker.send(leaving, waitingFetch());
        assertThat(broker.lentBytes()).isPositive();

        leaving.close();
        broker.settle(client);
        assertThat(broker.lentBytes()).isZero();
    }

    private static ProduceRequestData produce(byte[] value) {
        BatchBuilder builder = new BatchBuilder(1 << 16);
        builder.append(1_000, null, value);
        ByteBuffer batch = ByteBuffer.wrap(builder.build(BatchOptions.plain(Compression.NONE)));
        ProduceRequestData request =
                (ProduceRequestData) SampleRequests.of(ApiKeys.PRODUCE, ApiKeys.PRODUCE.latestVersion(false));
        request.topicData()
                .forEach(topic -> topic.setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                        .setRecords(MemoryRecords.readableRecords(batch)))));
        return request;
    }

    private static FetchRequestData largeFetchFrom(long offset) {
        FetchRequestData request = request().setMaxBytes(1 << 20);
        request.topics()
                .getFirst()
                .partitions()
                .getFirst()
                .setFetchOffset(offset)
                .setPartitionMaxBytes(1 << 20);
        return request;
    }

    private static FetchRequestData request() {
        FetchRequestData request = (FetchRequestData) SampleRequests.of(ApiKeys.FETCH, VERSION);
        request.topics().forEach(topic -> topic.setPartitions(topic.partitions().subList(0, 1)));
        return request;
    }

    /** Asks for more than the partition has. */
    private static ByteBuf waitingFetch() {
        return SampleRequests.frame(
                ApiKeys.FETCH, VERSION, request().setMinBytes(1 << 20).setMaxWaitMs(60_000));
    }

    /** As Kafka's Java consumer sends it when it is closed. */
    private static FetchRequestData endOfSession() {
        return request().setTopics(List.of()).setSessionId(7).setMaxWaitMs(60_000);
    }

    /** The answers that the client gets without any time passing. */
    private int answerCount() {
        ByteBuf answers = Unpooled.buffer();
        for (ByteBuf part = client.readOutbound(); part != null; part = client.readOutbound()) {
            answers.writeBytes(part);
            part.release();
            broker.settle(client);
        }
        int count = 0;
        for (; answers.isReadable(); count++) {
            answers.skipBytes(answers.readInt());
        }
        return count;
    }

    private int read(FetchRequestData request) {
        return FetchResponseRecords.bytesIn(broker.ask(client, ApiKeys.FETCH, request));
    }
}
