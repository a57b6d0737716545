package io.lograft.broker.app.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.queue.QueueAcquireRequest;
import io.lograft.broker.queue.QueueAcquireResult;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueueLeasedRange;
import io.lograft.broker.queue.QueueOffsetRange;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueReports;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.broker.queue.WorkerIsolation;
import io.lograft.broker.queue.runtime.BrokerQueueService;
import io.lograft.broker.queue.service.WorkerSession;
import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.QueuePartitionReport;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.BatchReader;
import io.lograft.record.Compression;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordCursor;
import io.lograft.record.RecordHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Queues on real logs and a real store. The partition that the tests use is led by another broker than the store. */
final class QueueCoordinationTest {
    private static final String QUEUE = "billing";

    private final QueueCluster cluster = new QueueCluster();
    private final TopicId topic;
    private final BrokerId storeBroker;
    private final PartitionId partition;

    QueueCoordinationTest() {
        storeBroker = ((LeaderLookupResult.Found)
                        cluster.await(cluster.topic(InternalTopic.QUEUES).find(QUEUE)))
                .broker();
        topic = cluster.createTopic("orders", 3);
        partition = IntStream.range(1, 3)
                .mapToObj(number -> new PartitionId(topic, number))
                .filter(id -> !cluster.leaderOf(id).equals(cluster.member(storeBroker)))
                .findFirst()
                .orElseThrow();
        set("share.auto.offset.reset", "earliest");
    }

    private void set(String key, String value) {
        cluster.metadata.carryOut(new MetadataCommand.AlterSettings(
                SettingsOwner.group(QUEUE), new TreeMap<>(Map.of(key, value)), new TreeSet<>(), false));
    }

    private void produce(PartitionId to, String key, int valueBytes, RecordHeader... headers) {
        BatchBuilder builder = new BatchBuilder(1 << 20);
        builder.append(cluster.wallMs(), bytes(key), new byte[valueBytes], List.of(headers));
        produce(to, builder, Compression.NONE);
    }

    private void produce(PartitionId to, BatchBuilder builder, Compression compression) {
        CompletableFuture<ProduceOutcome> outcome = new CompletableFuture<>();
        ByteBuffer batch = ByteBuffer.wrap(builder.build(BatchOptions.plain(compression)));
        cluster.leaderOf(to)
                .intake()
                .accept(
                        to,
                        batch,
                        ProduceOptions.of(RequiredAcks.ALL, 5_000, -1),
                        (done, timeMs) -> outcome.complete(done));
        assertThat(cluster.await(outcome)).isInstanceOf(ProduceOutcome.Acknowledged.class);
    }

    private void produce(String key) {
        produce(partition, key, 1);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private WorkerSession worker(String member) {
        return cluster.queuesOf(cluster.leaderOf(partition))
                .open(QUEUE, member, QueueWorkerKind.NATIVE, WorkerSession.Listener.NONE);
    }

    private CompletableFuture<List<QueueAcquireResult>> fetch(WorkerSession worker) {
        return worker.acquire(
                new QueueAcquireRequest(List.of(partition), 1, 1 << 20, true, 20_000, WorkerIsolation.UNKNOWN));
    }

    private QueueLeasedRange take(WorkerSession worker) {
        return cluster.await(fetch(worker)).getFirst().ranges().getFirst();
    }

    private ErrorCode settle(WorkerSession worker, long offset, QueueSettlement.Kind kind) {
        return cluster.await(
                        worker.settle(partition, List.of(new QueueSettlement(offset, offset, kind, -1, "it failed"))))
                .error();
    }

    private BrokerQueueService elsewhere() {
        return cluster.queuesOf(cluster.member(storeBroker));
    }

    private QueuePartitionReport run(PartitionId id, QueuePartitionAdminOperation command) {
        QueueAdminResult report = cluster.await(elsewhere().command(QUEUE, id, command));
        assertThat(report.message()).isEmpty();
        return report.status();
    }

    private QueuePartitionReport status() {
        return run(partition, new QueuePartitionAdminOperation.Describe());
    }

    @Test
    void noStateArisesUnderANameThatIsNoQueue() {
        cluster.queueCoordinator = storeBroker;
        cluster.queueAbsence = Optional.of(new Failure(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, "a consumer group"));
        produce("a");

        assertThat(cluster.await(fetch(worker("one"))))
                .extracting(QueueAcquireResult::error)
                .containsExactly(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(cluster.await(elsewhere()
                                .command(QUEUE, new PartitionId(topic, 0), new QueuePartitionAdminOperation.Start()))
                        .error())
                .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(cluster.await(elsewhere().topics(QUEUE)).topics()).isEmpty();

        cluster.queueAbsence = Optional.empty();
        cluster.pass(1_000);
        assertThat(take(worker("one")).first()).isZero();
    }

    @Test
    void aPartitionThatHasStartedIsServedWithoutTheCoordinator() {
        produce("a");
        take(worker("one"));

        cluster.queueAbsence = Optional.of(new Failure(ErrorCode.COORDINATOR_NOT_AVAILABLE, "no leader"));
        cluster.restartAll();

        assertThat(take(worker("two")).first()).isZero();
    }

    @Test
    void confirmedSettlementsSurviveARestartOfLeaderAndStore() {
        produce("a");
        produce("b");
        WorkerSession worker = worker("one");
        assertThat(settle(worker, take(worker).first(), QueueSettlement.Kind.ACCEPT))
                .isEqualTo(ErrorCode.NONE);
        assertThat(settle(worker, take(worker).first(), QueueSettlement.Kind.RETRY))
                .isEqualTo(ErrorCode.NONE);

        cluster.restartAll();

        assertThat(take(worker("two"))).isEqualTo(new QueueLeasedRange(1, 1, 2));
    }

    @Test
    void aWaitingCallWakesForARecordAReleaseAnEndedLeaseADueTimeAndAFreedKey() {
        set("share.order", "key");
        set("share.record.lock.duration.ms", "300");
        set("share.delivery.count.limit", "10");
        List<WorkerSession> workers =
                IntStream.range(0, 200).mapToObj(number -> worker("w" + number)).toList();
        List<CompletableFuture<List<QueueAcquireResult>>> calls =
                workers.stream().map(this::fetch).toList();
        LongSupplier answered =
                () -> calls.stream().filter(CompletableFuture::isDone).count();
        cluster.pass(100);

        produce("a");
        produce("a");
        assertThat(answered.getAsLong()).isEqualTo(1);
        settle(workers.get(0), 0, QueueSettlement.Kind.RETRY);
        assertThat(answered.getAsLong()).isEqualTo(2);
        cluster.pass(300);
        assertThat(answered.getAsLong()).isEqualTo(3);
        cluster.await(workers.get(2)
                .settle(partition, List.of(new QueueSettlement(0, 0, QueueSettlement.Kind.RETRY, 50, ""))));
        cluster.pass(49);
        assertThat(answered.getAsLong()).isEqualTo(3);
        cluster.pass(1);
        settle(workers.get(3), 0, QueueSettlement.Kind.ACCEPT);
        assertThat(answered.getAsLong()).isEqualTo(5);
        assertThat(calls.get(4).join().getFirst().ranges()).containsExactly(new QueueLeasedRange(1, 1, 1));
    }

    @Test
    void oneRecordTellsOneWorkerAndTheNextIfThatOneDoesNotCome() {
        CompletableFuture<List<PartitionId>> first = worker("one").awaitWork(List.of(partition), 20_000);
        CompletableFuture<List<PartitionId>> second = worker("two").awaitWork(List.of(partition), 20_000);
        cluster.pass(100);

        produce("a");

        assertThat(first).isCompletedWithValue(List.of(partition));
        assertThat(second).isNotDone();
        cluster.pass(100);
        assertThat(second).isCompletedWithValue(List.of(partition));
    }

    @Test
    void aNotifiedWorkerGetsTheRecordWhileOthersWaitForWork() {
        WorkerSession told = worker("told");
        CompletableFuture<List<PartitionId>> notice = told.awaitWork(List.of(partition), 20_000);
        List<CompletableFuture<List<PartitionId>>> others = IntStream.range(0, 7)
                .mapToObj(number -> worker("idle" + number).awaitWork(List.of(partition), 20_000))
                .toList();
        cluster.pass(100);
        produce("a");
        assertThat(notice).isDone();

        List<QueueAcquireResult> taken = cluster.await(told.acquire(
                new QueueAcquireRequest(List.of(partition), 1, 1 << 20, true, 0, WorkerIsolation.UNKNOWN)));

        assertThat(taken).flatMap(QueueAcquireResult::ranges).containsExactly(new QueueLeasedRange(0, 0, 1));
        cluster.pass(1_000);
        assertThat(others).filteredOn(CompletableFuture::isDone).hasSizeLessThanOrEqualTo(1);
    }

    @Test
    void workersThatTakeOneRecordEachDoNotAllBeginAtTheSamePartition() {
        TopicId jobs = cluster.createTopic("jobs", 9);
        List<PartitionId> led = IntStream.range(0, 9)
                .mapToObj(number -> new PartitionId(jobs, number))
                .filter(id -> cluster.leaderOf(id).equals(cluster.leaderOf(partition)))
                .toList();
        int workers = 10;
        for (PartitionId id : led) {
            IntStream.range(0, workers).forEach(number -> produce(id, "key" + number, 1));
            run(id, new QueuePartitionAdminOperation.Start());
        }

        List<PartitionId> served = IntStream.range(0, workers)
                .mapToObj(number -> worker("worker" + number)
                        .acquire(new QueueAcquireRequest(led, 1, 1 << 20, true, 20_000, WorkerIsolation.UNKNOWN)))
                .map(response -> cluster.await(response).getFirst().partition())
                .toList();

        assertThat(led).hasSizeGreaterThan(1);
        assertThat(served).containsAll(led);
    }

    @Test
    void aClosedSessionLeasesNothingAndReturnsWhatItHeld() {
        produce("a");
        WorkerSession worker = worker("one");
        take(worker);
        CompletableFuture<List<QueueAcquireResult>> waiting = fetch(worker);

        cluster.await(worker.close());

        assertThat(waiting).isCompletedWithValue(List.of());
        assertThat(take(worker("two"))).isEqualTo(new QueueLeasedRange(0, 0, 2));
    }

    @Test
    void aLeaderThatIsCutOffFromTheStoreStopsLeasingWithinASecond() {
        produce("a");
        produce("b");
        take(worker("one"));
        cluster.silent.add(storeBroker);
        cluster.pass(1_000);

        CompletableFuture<List<QueueAcquireResult>> waiting = fetch(worker("two"));
        cluster.pass(2_000);

        assertThat(waiting).isNotDone();
        cluster.silent.clear();
        assertThat(cluster.await(waiting).getFirst().ranges()).containsExactly(new QueueLeasedRange(1, 1, 1));
    }

    @Test
    void aCallThatDoesNotWaitGetsTheRecordOfAQueueThatWasIdle() {
        run(partition, new QueuePartitionAdminOperation.Start());
        cluster.pass(5_000);
        produce("a");

        List<QueueAcquireResult> answer = cluster.await(worker("one")
                .acquire(new QueueAcquireRequest(List.of(partition), 1, 1 << 20, true, 0, WorkerIsolation.UNKNOWN)));

        assertThat(answer.getFirst().ranges()).containsExactly(new QueueLeasedRange(0, 0, 1));
    }

    @Test
    void aNewLeaderConfirmsNothingWhileTheFormerOneMayStillLease() {
        produce("a");
        take(worker("one"));
        // The load of a describe and a restart look to the store like a takeover whose answer was lost.
        cluster.restartAll();
        status();
        cluster.restartAll();
        status();

        CompletableFuture<QueueSettleResult> settled = worker("one")
                .settle(
                        partition,
                        List.of(new QueueSettlement(0, 0, QueueSettlement.Kind.ACCEPT, QueueSettlement.BY_POLICY, "")));
        cluster.pass(500);

        assertThat(settled).isNotDone();
        assertThat(cluster.await(settled)).isEqualTo(QueueSettleResult.OK);
    }

    @Test
    void anAcceptanceIsNotConfirmedWhileTheStoreIsSilent() {
        produce("a");
        WorkerSession worker = worker("one");
        take(worker);
        cluster.silent.add(storeBroker);

        assertThat(settle(worker, 0, QueueSettlement.Kind.ACCEPT)).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        assertThat(status().getObstacle()).contains("the queue's state");
        cluster.silent.clear();
        cluster.pass(10_000);
        assertThat(status().getObstacle()).isEmpty();
    }

    @Test
    void theLatestOffsetIsStoredAtOnceAndAddedPartitionsStartAtTheirFirstRecord() {
        set("share.auto.offset.reset", "latest");
        produce("before");
        assertThat(QueueReports.isStarted(status())).isFalse();
        run(partition, new QueuePartitionAdminOperation.Start());
        produce("after");
        cluster.metadata.carryOut(new MetadataCommand.AddPartitions("orders", 4, 0, 0));
        cluster.restartAll();
        produce(new PartitionId(topic, 3), "added", 1);

        assertThat(take(worker("one")).first()).isEqualTo(1);
        assertThat(QueueReports.lag(run(new PartitionId(topic, 3), new QueuePartitionAdminOperation.Start())))
                .isEqualTo(1);
    }

    @Test
    void aQueueStartsByADuration() {
        set("share.auto.offset.reset", "by_duration:PT5S");
        produce("old");
        cluster.pass(10_000);
        produce("new");

        assertThat(take(worker("one")).first()).isEqualTo(1);
    }

    @Test
    void theStateOfATopicThatIsGoneStaysWhileDeletionsArePaused() {
        produce("a");
        take(worker("one"));
        cluster.metadata.carryOut(pauseDeletions("true"));

        assertThat(storedPartitionsAfter(new MetadataCommand.DeleteTopic("orders", Optional.empty())))
                .contains(partition);
        assertThat(storedPartitionsAfter(pauseDeletions("false"))).isEmpty();
    }

    private static MetadataCommand pauseDeletions(String value) {
        return new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS, new TreeMap<>(Map.of("deletions.paused", value)), new TreeSet<>(), false);
    }

    private List<PartitionId> storedPartitionsAfter(MetadataCommand command) {
        ClusterImage before = cluster.metadata.image();
        List<MetadataRecord> records = MetadataCommandDispatcher.decide(before, before.index() + 1, command)
                .records();
        cluster.metadata.carryOut(command);
        cluster.queuesOf(cluster.member(storeBroker))
                .imageChanged(before, cluster.metadata.image(), Optional.of(records));
        cluster.pass(1_000);
        return cluster.await(cluster.queuesOf(cluster.member(storeBroker)).snapshots()).stream()
                .flatMap(snapshot -> snapshot.entries().stream())
                .map(start -> start.partition())
                .toList();
    }

    @Test
    void aResetGoesBackAndADeletionLeavesNothing() {
        produce("a");
        WorkerSession worker = worker("one");
        settle(worker, take(worker).first(), QueueSettlement.Kind.ACCEPT);

        run(partition, QueuePartitionAdminOperation.Reset.toOffset(0));
        assertThat(take(worker)).isEqualTo(new QueueLeasedRange(0, 0, 1));
        assertThat(cluster.await(elsewhere().delete(QUEUE, Optional.empty())).topics())
                .containsExactly("orders");

        assertThat(settle(worker, 0, QueueSettlement.Kind.ACCEPT)).isEqualTo(ErrorCode.LEASE_LOST);
        assertThat(QueueReports.isStarted(status())).isFalse();
        assertThat(cluster.await(elsewhere().topics(QUEUE)).topics()).isEmpty();
    }

    @Test
    void aDeadLetterWaitsForItsTopicAndArrivesOnceWithItsRecord() throws IOException {
        set("errors.deadletterqueue.topic.name", "dlq.billing");
        produce(partition, "a", 3, new RecordHeader("trace", bytes("t")));
        WorkerSession worker = worker("one");
        settle(worker, take(worker).first(), QueueSettlement.Kind.REJECT);
        assertThat(status().getObstacle()).contains("'dlq.billing' does not exist");

        // The letter is written, but the store does not learn that before the restart. The topic grows meanwhile.
        PartitionId letters = createDeadLetterTopic();
        cluster.isLost = message -> message instanceof AskAboutQueueRequest request
                && request.hasWrite()
                && cluster.replica(letters).view().highWatermark() > 0;
        cluster.pass(2_000);
        assertThat(records(letters)).hasSize(1);
        cluster.metadata.carryOut(new MetadataCommand.AddPartitions("dlq.billing", 3, 0, 0));
        cluster.restartAll();
        cluster.isLost = message -> false;
        assertThat(status().getDying()).isEqualTo(1);
        cluster.pass(1_000);

        assertThat(status().getDead()).isEqualTo(1);
        assertThat(partition.partition())
                .as("the partition that a new letter goes to")
                .isPositive();
        assertThat(cluster.replica(new PartitionId(letters.topic(), partition.partition()))
                        .view()
                        .highWatermark())
                .isZero();
        assertThat(records(letters)).singleElement().satisfies(letter -> {
            assertThat(letter.key()).isEqualTo(bytes("a"));
            assertThat(letter.value()).hasSize(3);
            assertThat(letter.headers())
                    .hasSize(10)
                    .contains(
                            new RecordHeader("trace", bytes("t")),
                            new RecordHeader("__dlq.errors.message", bytes("it failed")));
        });
    }

    @Test
    void aDeadLetterThatIsTooLargeIsCompressedAndKeepsItsValue() throws IOException {
        set("errors.deadletterqueue.topic.name", "dlq.billing");
        PartitionId letters = createDeadLetterTopic();
        produce(partition, "a", (1 << 20) - 100);
        WorkerSession worker = worker("one");

        settle(worker, take(worker).first(), QueueSettlement.Kind.REJECT);
        cluster.pass(1_000);

        assertThat(records(letters).getFirst().valueSizeBytes()).isEqualTo((1 << 20) - 100);
    }

    @Test
    void aRecordWhoseLetterCannotFitStaysInTheQueueAndLetsLaterLettersPass() throws IOException {
        set("errors.deadletterqueue.topic.name", "dlq.billing");
        PartitionId letters = createDeadLetterTopic();
        byte[] noise = new byte[(1 << 20) - 100];
        new Random(1).nextBytes(noise);
        BatchBuilder builder = new BatchBuilder(1 << 20);
        builder.append(cluster.wallMs(), bytes("a"), noise);
        produce(partition, builder, Compression.NONE);
        WorkerSession worker = worker("one");

        settle(worker, take(worker).first(), QueueSettlement.Kind.REJECT);
        cluster.pass(1_000);

        assertThat(cluster.replica(letters).view().highWatermark()).isZero();
        assertThat(status().getDying()).isEqualTo(1);
        assertThat(status().getObstacle()).contains("offset 0", "'dlq.billing'", "max.message.bytes");

        produce("b");
        settle(worker, take(worker).first(), QueueSettlement.Kind.REJECT);
        cluster.pass(1_000);
        assertThat(records(letters)).extracting(DecodedRecord::key).containsExactly(bytes("b"));
        assertThat(status().getObstacle()).contains("offset 0");

        set("errors.deadletterqueue.copy.record.enable", "false");
        cluster.pass(6_000);
        assertThat(records(letters)).hasSize(2);
        assertThat(status().getObstacle()).isEmpty();
    }

    @Test
    void aDeadLetterWaitsForRoomOnAFullDiskWhileOtherKeysAreDelivered() throws IOException {
        set("share.order", "key");
        set("errors.deadletterqueue.topic.name", "dlq.billing");
        PartitionId letters = createDeadLetterTopic();
        List.of("a", "a", "b").forEach(this::produce);
        WorkerSession worker = worker("one");
        take(worker);
        for (TransactionalCluster.Member member : cluster.members()) {
            member.disk().capacityBytes(1L << 30);
            member.diskBudget().withhold(1L << 30);
        }
        cluster.pass(2_000);

        assertThat(settle(worker, 0, QueueSettlement.Kind.REJECT)).isEqualTo(ErrorCode.NONE);
        cluster.pass(2_000);
        assertThat(take(worker).first()).isEqualTo(2);
        assertThat(settle(worker, 2, QueueSettlement.Kind.ACCEPT)).isEqualTo(ErrorCode.NONE);
        assertThat(status().getDying()).isEqualTo(1);
        assertThat(status().getObstacle()).contains("dead letters cannot be written");

        cluster.members().forEach(member -> member.diskBudget().withhold(0));
        assertThat(take(worker).first()).isEqualTo(1);
        assertThat(records(letters)).hasSize(1);
        assertThat(status().getObstacle()).isEmpty();
    }

    @Test
    void aRecreatedTopicStartsAtItsFirstRecordAndInheritsNothing() {
        set("share.auto.offset.reset", "latest");
        run(partition, new QueuePartitionAdminOperation.Start());
        produce("old");
        WorkerSession before = worker("one");
        settle(before, take(before).first(), QueueSettlement.Kind.RETRY);

        cluster.deleteTopic("orders");
        PartitionId recreated = new PartitionId(cluster.createTopic("orders", 3), partition.partition());
        produce(recreated, "new", 1);
        WorkerSession after = cluster.queuesOf(cluster.leaderOf(recreated))
                .open(QUEUE, "one", QueueWorkerKind.NATIVE, WorkerSession.Listener.NONE);

        List<QueueAcquireResult> got = cluster.await(after.acquire(
                new QueueAcquireRequest(List.of(recreated), 9, 1 << 20, true, 20_000, WorkerIsolation.UNKNOWN)));
        assertThat(got.getFirst().ranges()).containsExactly(new QueueLeasedRange(0, 0, 1));
    }

    @Test
    void aBatchThatIsLeasedRecordByRecordIsReadAndDecodedOnce() {
        set("share.order", "key");
        BatchBuilder builder = new BatchBuilder(1 << 20);
        IntStream.range(0, 1_000).forEach(index -> builder.append(cluster.wallMs(), bytes("k" + index % 3), null));
        produce(partition, builder, Compression.GZIP);
        WorkerSession worker = worker("one");
        ByteBuffer shared = cluster.await(fetch(worker)).getFirst().batches().getFirst();
        settle(worker, 0, QueueSettlement.Kind.ACCEPT);

        // From here on, only what was decoded before can tell the keys.
        byte[] damage = new byte[shared.remaining() - BatchHeader.SIZE_BYTES];
        shared.put(shared.position() + BatchHeader.SIZE_BYTES, damage);
        for (long offset = 1; offset < 1_000; offset++) {
            QueueAcquireResult got = cluster.await(fetch(worker)).getFirst();
            assertThat(got.batches()).containsExactly(shared);
            assertThat(got.ranges()).containsExactly(new QueueLeasedRange(offset, offset, 1));
            settle(worker, offset, QueueSettlement.Kind.ACCEPT);
        }
    }

    private PartitionId createDeadLetterTopic() {
        PartitionId id = new PartitionId(new TopicId(9, 9), 0);
        cluster.metadata.carryOut(new MetadataCommand.CreateTopic(
                id.topic(),
                "dlq.billing",
                1,
                1,
                new TreeMap<>(Map.of("errors.deadletterqueue.group.enable", "true")),
                TopicDefaults.STANDARD,
                0,
                false,
                false,
                false));
        cluster.openReplicas();
        return id;
    }

    private List<DecodedRecord> records(PartitionId id) throws IOException {
        List<DecodedRecord> records = new ArrayList<>();
        for (ByteBuffer slice : ((LogReadResult.Batches) cluster.replica(id)
                        .read(0, 1 << 20, cluster.replica(id).view().highWatermark()))
                .slices()) {
            for (BatchReader batches = BatchReader.over(slice); batches.advance(); ) {
                for (RecordCursor cursor = batches.batch().records(); cursor.advance(); ) {
                    records.add(cursor.record());
                }
            }
        }
        return records;
    }

    @Test
    void aQueueCannotReadItsOwnDeadLetters() {
        set("errors.deadletterqueue.topic.name", "orders");

        assertThat(cluster.await(fetch(worker("one"))).getFirst().message()).contains("its own dead letters");
        for (QueuePartitionAdminOperation addition :
                List.of(new QueuePartitionAdminOperation.Start(), QueuePartitionAdminOperation.Reset.toOffset(0))) {
            assertThat(cluster.await(elsewhere().command(QUEUE, partition, addition))
                            .message())
                    .contains("its own dead-letter topic");
        }
        assertThat(cluster.await(elsewhere().topics(QUEUE)).topics()).isEmpty();
    }

    @Test
    void theMetricsShowTheAgeOfTheOldestRecordWithoutAnyWorker() {
        run(partition, new QueuePartitionAdminOperation.Start());
        produce("a");
        cluster.pass(7_000);

        assertThat(oldestSeconds()).isEqualTo(7);
    }

    private double metric(String name, String moreLabels) {
        String start = "lograft_queue_" + name + "{queue=\"billing\",topic=\"orders\",partition=\""
                + partition.partition() + "\"" + moreLabels + "} ";
        return cluster.await(cluster.queuesOf(cluster.leaderOf(partition)).metrics())
                .lines()
                .filter(line -> line.startsWith(start))
                .mapToDouble(line -> Double.parseDouble(line.substring(start.length())))
                .findFirst()
                .orElseThrow();
    }

    private double oldestSeconds() {
        return metric("oldest_record_seconds", "");
    }

    /** The partition gets a new leader epoch, and all brokers forget what they had loaded. */
    private void failOver() {
        cluster.metadata.restart(
                cluster.metadata.image().partition(partition).orElseThrow().leader());
        cluster.restartAll();
    }

    @Test
    void aNewLeaderReportsMetricsOfAnUnusedQueue() {
        run(partition, new QueuePartitionAdminOperation.Start());
        produce("a");

        failOver();
        cluster.pass(7_000);

        assertThat(oldestSeconds()).isBetween(7.0, 8.0);
    }

    @Test
    void theTimeToReclaimBeginsWithTheFirstWorkerAndNotWithTheLoad() {
        produce("a");
        take(worker("one"));
        failOver();
        status();
        cluster.pass(3_000);

        CompletableFuture<List<QueueAcquireResult>> rival = fetch(worker("two"));
        cluster.pass(900);

        assertThat(rival).isNotDone();
        assertThat(cluster.await(worker("one").reclaim(partition, List.of(new QueueOffsetRange(0, 0)))))
                .isEqualTo(QueueSettleResult.OK);
    }

    @Test
    void theMetricsOfAnUnloadedQueueShowRecordsThatBecomeDueOrAreAdded() {
        set("share.delay.enable", "true");
        RecordHeader delay = new RecordHeader("lograft-deliver-at", bytes(Long.toString(cluster.wallMs() + 400_000)));
        BatchBuilder builder = new BatchBuilder(1 << 20);
        IntStream.range(0, 1_000).forEach(index -> builder.append(cluster.wallMs(), null, null, List.of(delay)));
        produce(partition, builder, Compression.NONE);
        run(partition, new QueuePartitionAdminOperation.Start());

        cluster.pass(350_000);
        assertThat(oldestSeconds()).isZero();
        cluster.pass(60_000);
        assertThat(oldestSeconds()).isBetween(10.0, 11.0);

        cluster.pass(400_000);
        produce("a");
        assertThat(oldestSeconds()).isBetween(410.0, 411.0);
        assertThat(metric("records", ",state=\"ready\"")).isEqualTo(1_001);
    }
}
