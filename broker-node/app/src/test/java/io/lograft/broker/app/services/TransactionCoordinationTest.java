package io.lograft.broker.app.services;

import static io.lograft.broker.participant.TransactionProtocolVersion.CLASSIC;
import static io.lograft.broker.participant.TransactionProtocolVersion.V2;
import static io.lograft.broker.participant.TransactionRequest.NO_CONNECTION;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import io.lograft.broker.api.NothingElse;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.monitoring.OpenTransactionMetrics;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionalIdOverview;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.participant.TransactionalProducerIds;
import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.runtime.FullDisks;
import io.lograft.broker.service.offset.LeaderOffsetLookup;
import io.lograft.broker.service.offset.OffsetLookupQuery;
import io.lograft.broker.transaction.TransactionEndReason;
import io.lograft.broker.transaction.service.TransactionCoordinatorService;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.model.Isolation;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.ConsultRequest;
import io.lograft.proto.v1.DecisionValue;
import io.lograft.proto.v1.ParticipantValue;
import io.lograft.proto.v1.PeerQuestion;
import io.lograft.proto.v1.TransactionPeerServiceGrpc;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.NamedProducerId;
import io.lograft.record.TransactionMarker.Outcome;
import io.lograft.wire.WireBytes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whole transactions through the service, the coordinators, the calls between brokers, the logs and the groups. */
final class TransactionCoordinationTest {
    private static final String ID = "payments";
    private static final String GROUP = "billing";
    private static final int TIMEOUT_MS = 20_000;

    private final TransactionalCluster cluster = TransactionalCluster.started();
    private final List<PartitionId> partitions = new ArrayList<>();
    private BrokerId coordinatorId;
    private TransactionCoordinatorService coordinator;
    private TransactionalProducerIdAndEpoch producer;

    private void start() {
        TopicId topic = cluster.createTopic("orders", 6);
        IntStream.range(0, 6).forEach(number -> partitions.add(new PartitionId(topic, number)));
        coordinatorId = ((LeaderLookupResult.Found) cluster.await(
                        cluster.member(new BrokerId(1)).transactions().find(ID)))
                .broker();
        cluster.await(cluster.topic(InternalTopic.OFFSETS).find(GROUP));
        cluster.openReplicas();
        coordinator = cluster.member(coordinatorId).transactions();
        producer = granted(coordinator.init(ID, TIMEOUT_MS, Optional.empty()));
    }

    @Test
    void aBrokerWithoutMetadataGivesACommitNoFinalRefusal() {
        TransactionalCluster.Member parts = cluster.members().iterator().next();
        TransactionCoordinatorService starting = new TransactionCoordinatorService(
                parts.coordinators(), parts.groups(), parts.registry(), CompletableFuture::new, ClusterImage::empty);

        assertThat(starting.end(
                                ID,
                                new TransactionalProducerIdAndEpoch(1, (short) 0),
                                Outcome.COMMIT,
                                V2,
                                NO_CONNECTION)
                        .join())
                .isEqualTo(
                        new TransactionReply.Refused(ErrorCode.COORDINATOR_NOT_AVAILABLE, CoordinatorTopic.NOT_JOINED));
    }

    @ParameterizedTest
    @EnumSource
    void recordsAndOffsetsAreCommittedOrAbortedTogether(TransactionProtocolVersion flow) {
        start();
        for (int round = 0; round < 3; round++) {
            if (flow == CLASSIC) {
                List<TransactionParticipant> all = new ArrayList<>(List.of(new TransactionParticipant.Group(GROUP)));
                partitions.forEach(id -> all.add(new TransactionParticipant.Partition(id)));
                cluster.await(coordinator.add(ID, producer, all, NO_CONNECTION));
            }
            writeAll(flow == V2 ? 0 : round, flow);
            assertThat(commitOffset(10 + round, flow)).isInstanceOf(GroupReply.Committed.class);
            assertThat(stableOffsets()).containsOnly(2L * round);
            producer = granted(
                    coordinator.end(ID, producer, round == 2 ? Outcome.ABORT : Outcome.COMMIT, flow, NO_CONNECTION));
        }
        assertThat(stableOffsets()).containsOnly(6L);
        GroupReply offsets = cluster.await(groupLeader()
                .groups()
                .handle(
                        new GroupRequest.FetchOffsets(GROUP, GroupRequest.MemberRef.OUTSIDER),
                        new CompletableFuture<>()));
        assertThat(((GroupReply.Offsets) offsets)
                        .offsets()
                        .get(partitions.getFirst())
                        .offset())
                .isEqualTo(11);
    }

    @Test
    void leadersMeasureAnOpenTransactionAndTheCoordinatorCountsItsEnd() {
        start();
        writeAll(0, V2);
        cluster.pass(7_000);
        assertThat(backlog())
                .containsPattern("\nlograft_oldest_open_transaction_seconds 7\\.")
                .contains("\nlograft_open_transactions 1\n", "\nlograft_held_back_records 2\n");

        cluster.pass(TIMEOUT_MS);

        assertThat(backlog())
                .contains("_seconds 0.0\n", "\nlograft_open_transactions 0\n", "\nlograft_held_back_records 0\n");
        assertThat(cluster.member(coordinatorId).coordinators().endedCount(TransactionEndReason.TIMEOUT))
                .isOne();
    }

    private String backlog() {
        return cluster.await(OpenTransactionMetrics.of(
                        cluster.member(coordinatorId).registry().all()))
                .metrics(cluster.wallMs());
    }

    @Test
    void questionsAndMarkersTakeOneCallForEachOtherBroker() {
        start();
        writeAll(0, V2);
        assertThat(cluster.callCount).isEqualTo(2);
        granted(coordinator.end(ID, producer, Outcome.COMMIT, V2, NO_CONNECTION));
        assertThat(cluster.callCount).isEqualTo(4);
    }

    @Test
    void aLostMarkerIsSentAgainAndDelaysNoOther() {
        start();
        writeAll(0, V2);
        cluster.silent.add(new BrokerId(coordinatorId.value() % 3 + 1));
        granted(coordinator.end(ID, producer, Outcome.COMMIT, V2, NO_CONNECTION));
        assertThat(stableOffsets()).containsExactlyInAnyOrder(0L, 0L, 2L, 2L, 2L, 2L);
        cluster.silent.clear();
        cluster.pass(10_000);
        assertThat(stableOffsets()).containsOnly(2L);
    }

    /** Flink repeats the commits of a restored checkpoint, in the classic flow whatever their transaction used. */
    @Test
    void aCommitSucceedsAgainInEitherFlowAfterARestartOfAll() {
        start();
        writeAll(0, V2);
        cluster.silent.add(new BrokerId(coordinatorId.value() % 3 + 1));
        granted(coordinator.end(ID, producer, Outcome.COMMIT, CLASSIC, 1));

        cluster.restartAll();
        cluster.silent.clear();
        cluster.pass(10_000);
        coordinator = cluster.member(coordinatorId).transactions();

        granted(coordinator.end(ID, producer, Outcome.COMMIT, CLASSIC, 1));
        granted(coordinator.end(ID, producer, Outcome.COMMIT, V2, NO_CONNECTION));
        assertThat(stableOffsets()).as("one marker each").containsOnly(2L);
        assertThat(state()).isEqualTo(TransactionalIdOverview.State.COMPLETE_COMMIT);
        assertThat(granted(coordinator.init(ID, TIMEOUT_MS, Optional.empty())).epoch())
                .isPositive();
    }

    @Test
    void aGroupInFrontOfAMarkerAndAnOpenTransactionHasNoLag() {
        start();
        writeAll(0, V2);
        producer = granted(coordinator.end(ID, producer, Outcome.COMMIT, V2, NO_CONNECTION));
        writeAll(0, V2);
        PartitionId first = partitions.getFirst();
        LeaderOffsetLookup offsets = new LeaderOffsetLookup(
                cluster.leaderOf(first).registry(),
                new NothingElse(),
                () -> CompletableFuture.completedFuture(null),
                Runnable::run);

        assertThat(cluster.await(offsets.find(new OffsetLookupQuery(
                        first, -1, new OffsetLookupQuery.Position.AgeOf(1), Isolation.COMMITTED))))
                .hasFieldOrPropertyWithValue("offset", 2L)
                .hasFieldOrPropertyWithValue("timestampMs", -1L)
                .hasFieldOrPropertyWithValue("ageMs", 0L);
    }

    @Test
    void aTopicThatIsCreatedAgainWithinATransactionGetsNoMarker() {
        start();
        writeAll(0, V2);
        cluster.metadata.carryOut(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        // No replica of the new topic runs, so a marker for it would stay owed.
        cluster.metadata.topic("orders", 6);
        granted(coordinator.end(ID, producer, Outcome.COMMIT, V2, NO_CONNECTION));
        assertThat(state()).isEqualTo(TransactionalIdOverview.State.COMPLETE_COMMIT);
    }

    @ParameterizedTest
    @EnumSource
    void aTransactionThatLosesARestorableTopicCommitsNeitherRecordsNorOffsets(Afterwards afterwards) {
        TopicId results = deleteATieredTopicWithinATransaction();
        cluster.metadata.apply(List.of(new MetadataRecord.RemoveTopicRecord(results, 1)));
        restartAfter(afterwards, results);

        assertThat(cluster.await(coordinator.end(ID, producer, Outcome.COMMIT, V2, NO_CONNECTION)))
                .hasFieldOrPropertyWithValue("code", ErrorCode.TRANSACTION_ABORTED);

        cluster.pass(1_000);
        assertThat(state()).isEqualTo(TransactionalIdOverview.State.COMPLETE_ABORT);
        assertThat(stableOffsets()).containsOnly(2L);
        GroupReply offsets = cluster.await(groupLeader()
                .groups()
                .handle(
                        new GroupRequest.FetchOffsets(GROUP, GroupRequest.MemberRef.OUTSIDER),
                        new CompletableFuture<>()));
        assertThat(((GroupReply.Offsets) offsets).offsets()).isEmpty();
    }

    /** The deleted topic keeps its replicas until they have uploaded everything, so its restore lacks no record. */
    @ParameterizedTest
    @EnumSource
    void aTransactionCommitsThoughOneOfItsTopicsIsSealed(Afterwards afterwards) {
        restartAfter(afterwards, deleteATieredTopicWithinATransaction());

        granted(coordinator.end(ID, producer, Outcome.COMMIT, V2, NO_CONNECTION));
    }

    private TopicId deleteATieredTopicWithinATransaction() {
        start();
        PartitionId tiered =
                new PartitionId(cluster.createTopic("results", 1, Map.of("remote.storage.enable", "true")), 0);
        writeAll(0, V2);
        assertThat(cluster.await(write(tiered, batch(producer, 0, true), sent -> sent.inTransaction(ID, V2))))
                .isEqualTo(ErrorCode.NONE);
        assertThat(commitOffset(10, V2)).isInstanceOf(GroupReply.Committed.class);
        cluster.deleteTopic("results");
        return tiered.topic();
    }

    private void restartAfter(Afterwards afterwards, TopicId deleted) {
        if (afterwards == Afterwards.RECREATED) {
            cluster.createTopic("results", 1);
        } else if (afterwards == Afterwards.RESTORED) {
            cluster.metadata.carryOut(
                    new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(deleted, 0, "", 0, false)));
        }
        cluster.restartAll();
        coordinator = cluster.member(coordinatorId).transactions();
    }

    enum Afterwards {
        STILL_DELETED,
        RECREATED,
        RESTORED
    }

    /** As in a restored cluster. The producer id names a partition that this cluster's topic will not have. */
    @Test
    void aLeaderEndsATransactionBeforeAnyProducerHasAskedForACoordinator() {
        PartitionId restored = new PartitionId(cluster.createTopic("orders", 1), 0);
        ByteBuffer batch =
                batch(new TransactionalProducerIdAndEpoch(TransactionalProducerIds.of(15, 7), (short) 0), 0, true);
        cluster.await(cluster.replica(restored)
                .storage()
                .withLog((log, highWatermark) -> log.appendAsLeader(batch, 0, cluster.wallMs())));
        cluster.restartAll();

        cluster.pass(11_000);
        cluster.openReplicas();
        cluster.pass(6_000);

        assertThat(cluster.replica(restored).view().lastStableOffset()).isEqualTo(2);
    }

    @Test
    void anAbandonedTransactionIsNamedAndThenTimesOut() {
        start();
        writeAll(0, V2);
        PartitionId first = partitions.getFirst();
        cluster.pass(TIMEOUT_MS - 1_000);
        assertThat(cluster.await(cluster.leaderOf(first).transactions().openTransactions(first)))
                .extracting(TransactionCoordinatorService.OpenInPartition::transactionalId)
                .containsExactly(Optional.of(ID));
        cluster.pass(1_000);
        assertThat(stableOffsets()).containsOnly(2L);
        assertThat(state()).isEqualTo(TransactionalIdOverview.State.COMPLETE_ABORT);
    }

    @Test
    void aLeaderEndsATransactionThatNoCoordinatorHolds() {
        start();
        PartitionId first = partitions.getFirst();
        ByteBuffer batch = batch(producer, 0, true);
        cluster.await(cluster.replica(first)
                .storage()
                .withLog((log, highWatermark) -> log.appendAsLeader(batch, 0, cluster.wallMs())));
        // Any transaction makes the leader look at the open ones.
        TransactionalProducerIdAndEpoch other = granted(coordinator.init("other", TIMEOUT_MS, Optional.empty()));
        cluster.await(write(first, batch(other, 0, true), sent -> sent.inTransaction("other", V2)));
        granted(coordinator.end("other", other, Outcome.COMMIT, V2, NO_CONNECTION));
        assertThat(stableOffsets().getFirst()).isZero();

        cluster.pass(10_000);
        assertThat(stableOffsets().getFirst()).isEqualTo(4);
    }

    @Test
    void anOperatorsAbortAtOnePartitionReachesAll() {
        start();
        writeAll(0, V2);
        PartitionId first = partitions.getFirst();
        assertThat(cluster.await(cluster.leaderOf(first).transactions().abortAt(first, producer)))
                .isEqualTo(new TransactionReply.Written());
        assertThat(stableOffsets()).containsOnly(2L);
        assertThat(state()).isEqualTo(TransactionalIdOverview.State.COMPLETE_ABORT);
    }

    @Test
    void aTransactionEndsOnFullDisks() {
        start();
        writeAll(0, V2);
        commitOffset(10, V2);
        cluster.members().forEach(member -> FullDisks.fillToReserve(member.diskBudget()));
        assertThat(cluster.await(
                        write(partitions.getFirst(), batch(producer, 1, true), sent -> sent.inTransaction(ID, V2))))
                .isEqualTo(ErrorCode.DISK_FULL);
        granted(coordinator.end(ID, producer, Outcome.ABORT, V2, NO_CONNECTION));
        assertThat(stableOffsets()).containsOnly(2L);
        assertThat(state()).as("the group has its marker too").isEqualTo(TransactionalIdOverview.State.COMPLETE_ABORT);
    }

    @Test
    void compressedAndPlainBatchesKeepTheirOrderBehindAParkedOne() {
        start();
        List<Compression> codecs =
                List.of(Compression.GZIP, Compression.NONE, Compression.GZIP, Compression.NONE, Compression.NONE);
        List<CompletableFuture<ErrorCode>> writes = new ArrayList<>();
        for (PartitionId id : partitions) {
            for (int sequence = 0; sequence < codecs.size(); sequence++) {
                ByteBuffer bytes = batch(producer, sequence, true, codecs.get(sequence));
                writes.add(write(id, bytes, sent -> sent.inTransaction(ID, V2)));
            }
        }
        // A batch that overtook another would be refused for its sequence.
        assertThat(writes).extracting(cluster::await).containsOnly(ErrorCode.NONE);
        granted(coordinator.end(ID, producer, Outcome.COMMIT, V2, NO_CONNECTION));
        assertThat(stableOffsets()).containsOnly(6L);
    }

    @Test
    void batchesThatDoNotFitTheirTransactionalIdAreRefused() {
        start();
        PartitionId first = partitions.getFirst();
        UnaryOperator<ProduceOptions> own = sent -> sent.inTransaction(ID, V2);
        TransactionalProducerIdAndEpoch other = granted(coordinator.init("other", TIMEOUT_MS, Optional.empty()));
        TransactionalProducerIdAndEpoch named = new TransactionalProducerIdAndEpoch(NamedProducerId.of(ID), (short) 0);
        assertThat(List.of(
                        write(first, batch(producer, 0, false), own),
                        write(first, batch(producer, 0, true), sent -> sent),
                        write(first, batch(named, 0, true), own),
                        write(first, batch(new TransactionalProducerIdAndEpoch(5, (short) 0), 0, true), own)))
                .extracting(cluster::await)
                .containsOnly(ErrorCode.INVALID_REQUEST);
        assertThat(cluster.await(write(first, batch(other, 0, true), own)))
                .isEqualTo(ErrorCode.UNKNOWN_TRANSACTIONAL_ID);
        assertThat(cluster.await(write(first, batch(producer, 0, true), sent -> sent.inTransaction(ID, CLASSIC))))
                .isEqualTo(ErrorCode.INVALID_TRANSACTION_STATE);
        assertThat(cluster.replica(first).log().logEndOffset()).isZero();
    }

    @Test
    void aGroupThatCouldNeverTakeItsMarkerIsNotAdded() {
        start();
        assertThat(cluster.await(
                        coordinator.add(ID, producer, List.of(new TransactionParticipant.Group("")), NO_CONNECTION)))
                .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_GROUP_ID);
        assertThat(state()).isEqualTo(TransactionalIdOverview.State.EMPTY);
    }

    @Test
    void aMarkerWithoutAProducerIsNotTakenFromAPeer() {
        start();
        PartitionId first = partitions.getFirst();
        ConsultRequest request = ConsultRequest.newBuilder()
                .addQuestions(PeerQuestion.newBuilder()
                        .setParticipant(ParticipantValue.newBuilder().setTopicId(WireBytes.topicId(first.topic())))
                        .setWriteMarker(DecisionValue.newBuilder().setNumber(1)))
                .build();
        Channel channel = cluster.channelTo(new BrokerId(
                cluster.metadata.image().partition(first).orElseThrow().leader()));
        assertThat(ClientCalls.futureUnaryCall(
                        channel.newCall(TransactionPeerServiceGrpc.getConsultMethod(), CallOptions.DEFAULT), request))
                .failsWithin(Duration.ZERO)
                .withThrowableOfType(ExecutionException.class)
                .withMessageContaining("malformed");
    }

    private void writeAll(int sequence, TransactionProtocolVersion flow) {
        List<CompletableFuture<ErrorCode>> writes = partitions.stream()
                .map(id -> write(id, batch(producer, sequence, true), sent -> sent.inTransaction(ID, flow)))
                .toList();
        assertThat(writes).extracting(cluster::await).containsOnly(ErrorCode.NONE);
    }

    private CompletableFuture<ErrorCode> write(
            PartitionId id, ByteBuffer bytes, UnaryOperator<ProduceOptions> request) {
        CompletableFuture<ErrorCode> code = new CompletableFuture<>();
        cluster.leaderOf(id)
                .intake()
                .accept(
                        id,
                        bytes,
                        request.apply(ProduceOptions.of(RequiredAcks.ALL, 5_000, -1)),
                        (outcome, timeMs) -> code.complete(
                                outcome instanceof ProduceOutcome.Refused refused ? refused.code() : ErrorCode.NONE));
        return code;
    }

    private ByteBuffer batch(TransactionalProducerIdAndEpoch of, int sequence, boolean isTransactional) {
        return batch(of, sequence, isTransactional, Compression.NONE);
    }

    private ByteBuffer batch(
            TransactionalProducerIdAndEpoch of, int sequence, boolean isTransactional, Compression codec) {
        BatchBuilder builder = new BatchBuilder(256);
        builder.append(cluster.wallMs(), null, new byte[100]);
        return ByteBuffer.wrap(builder.build(BatchOptions.idempotent(codec, of.producerId(), of.epoch(), sequence)
                .withFlags(isTransactional ? BatchHeader.TRANSACTIONAL_ATTRIBUTE : 0)));
    }

    private GroupReply commitOffset(long offset, TransactionProtocolVersion flow) {
        GroupRequest.CommitOffsets commit = new GroupRequest.CommitOffsets(
                GROUP,
                GroupRequest.MemberRef.OUTSIDER,
                List.of(new GroupRequest.OffsetCommit(partitions.getFirst(), offset, -1, "")),
                GroupRequest.CommitRules.NATIVE);
        return cluster.await(groupLeader().transactions().commitOffsets(ID, producer, flow, commit));
    }

    private TransactionalCluster.Member groupLeader() {
        return cluster.member(
                ((LeaderLookupResult.Found) cluster.topic(InternalTopic.OFFSETS).locate(GROUP)).broker());
    }

    private List<Long> stableOffsets() {
        return partitions.stream()
                .map(id -> cluster.replica(id).view().lastStableOffset())
                .toList();
    }

    private TransactionalIdOverview.State state() {
        return ((TransactionReply.Described) cluster.await(coordinator.describe(ID)))
                .transaction()
                .state();
    }

    private TransactionalProducerIdAndEpoch granted(CompletableFuture<TransactionReply> asked) {
        TransactionReply reply = cluster.await(asked);
        assertThat(reply).isInstanceOf(TransactionReply.Granted.class);
        return ((TransactionReply.Granted) reply).producer();
    }
}
