package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.UnknownFieldSet;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.Tenant;
import io.lograft.client.ConsumedRecords;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.Failure;
import io.lograft.proto.v1.LogRecord;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.SubscribeResponse;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.RemoteError;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SubscribePollLoopTest {
    private static final TopicPartition FIRST = new TopicPartition("t", 0);
    private static final TopicPartition SECOND = new TopicPartition("t", 1);

    private final FakeCall<SubscribeResponse> call = new FakeCall<>();
    private final SimpleApiSubscribeSession session = new SimpleApiSubscribeSession(
            call, new SimpleApiRequestMemory(BrokerResourcePools.ofThisProcess(), Tenant.at("here")));
    private final FakeReader reader = new FakeReader();
    private volatile LongSupplier clockNs = System::nanoTime;
    private final Thread thread = Thread.ofVirtual()
            .start(new SubscribePollLoop(session, start -> reader.madeFor(start), () -> clockNs.getAsLong())::run);

    @AfterEach
    void theThreadEnds() throws InterruptedException {
        session.stop();
        assertThat(thread.join(Duration.ofSeconds(10))).isTrue();
        assertThat(reader.isOpen()).isFalse();
    }

    @Test
    void recordsFollowTheirAssignment() throws InterruptedException {
        start(1_000, "");
        reader.come(Map.of(FIRST, 7L));
        reader.give(record(7, 10), record(8, 10));

        assertThat(next().getAssigned(0).getOffset()).isEqualTo(7);
        assertThat(next().getRecordsList()).extracting(LogRecord::getOffset).containsExactly(7L, 8L);
    }

    @Test
    void aStalledStreamGivesItsRecordsBackWhenMemoryIsWantedAndLosesNone() throws InterruptedException {
        start(1, "");
        reader.give(record(1, 100), record(2, 100), record(3, 100));
        assertThat(next().getRecordsList()).extracting(LogRecord::getOffset).containsExactly(1L);

        reader.wantMemory();
        reader.awaitPause();
        session.onNext(credit(10_000));

        assertThat(next().getRecordsList()).extracting(LogRecord::getOffset).containsExactly(2L, 3L);
    }

    @Test
    void nothingIsSentWithoutCredit() throws InterruptedException {
        int size = plainSize(record(1, 100));
        start(size + 1, "");
        reader.give(record(1, 100), record(2, 100), record(3, 100));

        // The credit is not used up before the second record, which may pass it.
        assertThat(next().getRecordsList()).extracting(LogRecord::getOffset).containsExactly(1L, 2L);
        assertThat(call.sent).isEmpty();
        session.onNext(credit(size));
        assertThat(next().getRecords(0).getOffset()).isEqualTo(3);
    }

    @Test
    void aMemberThatGivesItsCreditBackInTimeKeepsWhatWasPrefetched() throws InterruptedException {
        long nowNs = System.nanoTime();
        clockNs = () -> nowNs;
        start(1, "g");

        for (int offset = 0; offset < 20; offset++) {
            reader.give(record(offset, 10));
            session.onNext(credit(next().getCreditUsed()));
        }

        assertThat(reader.pauseCount()).isZero();
    }

    @Test
    void aResponseSaysHowMuchCreditItTook() throws InterruptedException {
        start(1, "");
        reader.give(record(1, 100), record(2, 300));

        assertThat(next().getCreditUsed()).isEqualTo(plainSize(record(1, 100)));
        session.onNext(credit(plainSize(record(1, 100))));
        assertThat(next().getCreditUsed()).isEqualTo(plainSize(record(2, 300)));
    }

    @Test
    void aClientThatAcceptsPackedRecordsGetsThemButALargeRecordIsNotCopied() throws InterruptedException {
        session.onNext(SubscribeRequest.newBuilder()
                .setStart(SubscribeRequest.Start.newBuilder()
                        .addTopics("t")
                        .setCreditBytes(Long.MAX_VALUE)
                        .setAcceptsPackedRecords(true))
                .build());
        reader.give(record(1, 10), record(2, 10), record(3, 1 << 20));

        SubscribeResponse small = next();
        assertThat(small.getRecordsList()).isEmpty();
        assertThat(small.getPackedRecords())
                .isEqualTo(SubscribeRecordPacker.pack(List.of(record(1, 10), record(2, 10))));
        assertThat(small.getCreditUsed()).isEqualTo(2 * (28 + 10));
        assertThat(next().getRecordsList()).extracting(LogRecord::getOffset).containsExactly(3L);
    }

    @Test
    void creditNeverOverflows() throws InterruptedException {
        start(Long.MAX_VALUE, "");
        session.onNext(credit(Long.MAX_VALUE));
        session.onNext(credit(Long.MAX_VALUE));
        reader.give(record(0, 100));
        assertThat(next().getRecordsCount()).isEqualTo(1);
    }

    @Test
    void aMessageHasThreeMebibytesOrOneRecord() throws InterruptedException {
        start(Long.MAX_VALUE, "");
        reader.give(record(0, 2 << 20), record(1, 2 << 20), record(2, 5 << 20), record(3, 1));
        assertThat(next().getRecordsList()).extracting(LogRecord::getOffset).containsExactly(0L);
        assertThat(next().getRecordsList()).extracting(LogRecord::getOffset).containsExactly(1L);
        assertThat(next().getRecordsList()).extracting(LogRecord::getOffset).containsExactly(2L);
        assertThat(next().getRecordsList()).extracting(LogRecord::getOffset).containsExactly(3L);
    }

    @Test
    void aClientThatDoesNotReadGetsNothingUntilItDoes() throws InterruptedException {
        call.ready(false);
        start(1_000, "g");
        reader.come(Map.of(FIRST, 0L));
        next();
        reader.give(record(0, 10));
        reader.awaitPause();
        assertThat(call.sent).isEmpty();

        call.ready(true);
        assertThat(next().getRecordsCount()).isEqualTo(1);
        reader.awaitResume();
    }

    @Test
    void commitsAreAnsweredInOrderEachPositionWithItsOutcome() throws InterruptedException {
        start(1_000, "g");
        reader.come(Map.of(FIRST, 0L));
        next();
        session.onNext(commit(position(FIRST, 5), position(SECOND, 9)));
        session.onNext(commit(position(FIRST, 6)));
        FakeReader.Commit one = reader.nextCommit();
        FakeReader.Commit two = reader.nextCommit();
        assertThat(one.offsets()).isEqualTo(Map.of(FIRST, 5L));

        two.outcome().complete(failure(ErrorCode.UNKNOWN_MEMBER));
        assertThat(call.sent).isEmpty();
        one.outcome().complete(null);

        SubscribeResponse first = next();
        assertThat(first.getCommittedCount()).isEqualTo(2);
        assertThat(first.getCommitted(0).hasFailure()).isFalse();
        assertThat(code(first.getCommitted(1).getFailure())).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        SubscribeResponse second = next();
        assertThat(second.getCommitted(0).getOffset()).isEqualTo(6);
        assertThat(code(second.getCommitted(0).getFailure())).isEqualTo(ErrorCode.UNKNOWN_MEMBER);
    }

    @Test
    void aRevokedPartitionIsGivenUpOnceTheClientHasCommittedAndReleasedIt() throws InterruptedException {
        start(1_000, "g");
        reader.come(Map.of(FIRST, 0L, SECOND, 0L));
        next();
        reader.revoke(Set.of(FIRST));
        assertThat(next().getRevoked(0).getPartition()).isZero();
        session.onNext(commit(position(FIRST, 3)));
        session.onNext(release(FIRST));
        FakeReader.Commit commit = reader.nextCommit();
        assertThat(reader.isGivingUp()).isTrue();
        commit.outcome().complete(null);

        assertThat(next().getCommitted(0).hasFailure()).isFalse();
        reader.awaitGivenUp();
        session.onNext(commit(position(FIRST, 4)));
        assertThat(code(next().getCommitted(0).getFailure())).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    }

    @Test
    void aStreamEndsIfAnUnreleasedPartitionReturnsAsAnotherTopic() throws InterruptedException {
        loseAPartitionThatIsNotReleasedInTime();
        reader.recreateTopic();
        reader.come(Map.of(FIRST, 0L));

        assertEnd(ErrorCode.UNAVAILABLE, "subscribe again");
        assertThat(call.sent).isEmpty();
    }

    @Test
    void aStreamEndsIfAPartitionOfARemovedMemberReturnsAsAnotherTopic() throws InterruptedException {
        start(1_000, "g");
        reader.come(Map.of(FIRST, 0L));
        next();
        reader.lose(Set.of(FIRST));
        next();
        reader.recreateTopic();
        reader.come(Map.of(FIRST, 0L));

        assertEnd(ErrorCode.UNAVAILABLE, "subscribe again");
    }

    @Test
    void aLostPartitionMayReturnAsTheSameTopic() throws InterruptedException {
        loseAPartitionThatIsNotReleasedInTime();

        assertCommitsOnceAssigned();
    }

    @Test
    void aPartitionThatWasReleasedLateMayReturnAsAnotherTopic() throws InterruptedException {
        loseAPartitionThatIsNotReleasedInTime();
        session.onNext(release(FIRST));
        session.onNext(commit(position(FIRST, 150)));
        assertThat(next().getCommitted(0).hasFailure()).isTrue();
        reader.recreateTopic();

        assertCommitsOnceAssigned();
    }

    private void assertCommitsOnceAssigned() throws InterruptedException {
        reader.come(Map.of(FIRST, 0L));
        next();
        session.onNext(commit(position(FIRST, 1)));
        assertThat(reader.nextCommit().offsets()).isEqualTo(Map.of(FIRST, 1L));
    }

    @Test
    void aPartitionThatIsNotReleasedInTimeIsLost() throws InterruptedException {
        loseAPartitionThatIsNotReleasedInTime();
    }

    private void loseAPartitionThatIsNotReleasedInTime() throws InterruptedException {
        session.onNext(SubscribeRequest.newBuilder()
                .setStart(SubscribeRequest.Start.newBuilder()
                        .addTopics("t")
                        .setGroup("g")
                        .setCreditBytes(1_000)
                        .setReleaseTimeoutMs(1))
                .build());
        reader.come(Map.of(FIRST, 0L));
        next();
        reader.revoke(Set.of(FIRST));
        assertThat(next().getRevokedCount()).isEqualTo(1);
        assertThat(next().getLost(0).getTopic()).isEqualTo("t");
        reader.awaitGivenUp();
    }

    @Test
    void recordsOfARevokedPartitionThatWereNotSentNeverCome() throws InterruptedException {
        start(1, "g");
        reader.come(Map.of(FIRST, 0L, SECOND, 0L));
        next();
        reader.give(record(0, 10), record(1, 10), ConsumedRecords.of(SECOND, 1, 0, null, new byte[10]));
        assertThat(next().getRecordsCount()).isEqualTo(1);
        reader.lose(Set.of(FIRST));
        assertThat(next().getLost(0).getPartition()).isZero();

        session.onNext(credit(1_000));
        SubscribeResponse rest = next();
        assertThat(rest.getRecordsCount()).isEqualTo(1);
        assertThat(rest.getRecords(0).getPartition()).isEqualTo(1);
    }

    @Test
    void aClientThatEndsItsStreamGetsItsCommitsAnsweredAndLeaves() throws InterruptedException {
        start(1_000, "g");
        reader.come(Map.of(FIRST, 0L));
        next();
        session.onNext(commit(position(FIRST, 5)));
        session.onCompleted();
        reader.nextCommit().outcome().complete(null);

        assertThat(next().getCommitted(0).getOffset()).isEqualTo(5);
        call.done.orTimeout(10, TimeUnit.SECONDS).join();
        assertThat(call.sent).isEmpty();
    }

    /** The client sent its commit while the partition was its own, before it heard that others wait for it. */
    @Test
    void aCommitBeforeTheEndOfTheStreamCountsThoughThePartitionIsRevokedMeanwhile() throws InterruptedException {
        start(1_000, "g");
        reader.come(Map.of(FIRST, 0L));
        next();
        reader.revokeOnce(Set.of(FIRST), () -> {
            session.onNext(commit(position(FIRST, 5)));
            session.onCompleted();
        });
        assertThat(next().getRevokedCount()).isEqualTo(1);
        reader.nextCommit().outcome().complete(null);

        SubscribeResponse answer = next();
        assertThat(answer.getCommitted(0).getOffset()).isEqualTo(5);
        assertThat(answer.getCommitted(0).hasFailure()).isFalse();
        call.done.orTimeout(10, TimeUnit.SECONDS).join();
        assertThat(call.sent).as("nothing was lost").isEmpty();
    }

    @Test
    void theStartIsReportedAndHeartbeatsAreAnswered() throws InterruptedException {
        start(groupStart().setReportStart(true));
        assertThat(next().getStarted()).isTrue();

        session.onNext(SubscribeRequest.getDefaultInstance());

        assertThat(next()).isEqualTo(SubscribeResponse.getDefaultInstance());
    }

    @Test
    void aClientThatHoldsRecordsWithoutProgressLeavesItsGroup() throws InterruptedException {
        start(groupStart().setMaxPollIntervalMs(1));
        reader.come(Map.of(FIRST, 0L));
        reader.give(record(0, 2_000));

        assertEnd(ErrorCode.UNAVAILABLE, "no progress for its maximum poll interval of 1 ms");
    }

    @Test
    void aSeekDropsUnsentRecordsAndIsAnsweredForEachTarget() throws InterruptedException {
        start(1, "g");
        reader.come(Map.of(FIRST, 0L));
        next();
        reader.give(record(0, 10), record(1, 10));
        next();

        session.onNext(seek(target(FIRST).setOffset(7), target(SECOND).setOffset(3)));
        SubscribeResponse answer = next();
        session.onNext(credit(1_000));
        reader.give(record(7, 10));

        assertThat(answer.getSought(0).getOffset()).isEqualTo(7);
        assertThat(code(answer.getSought(1).getFailure())).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        assertThat(next().getRecordsList()).extracting(LogRecord::getOffset).containsExactly(7L);
    }

    @Test
    void aSeekWhoseLookupFailsEndsTheStream() throws InterruptedException {
        start(1_000, "g");
        reader.come(Map.of(FIRST, 0L));
        next();

        session.onNext(seek(target(FIRST).setTimestampMs(5)));

        assertEnd(ErrorCode.LEADER_NOT_AVAILABLE, "no leader");
    }

    @Test
    void aPartitionThatTheClientHasPausedStaysPausedWhenCreditReturns() throws InterruptedException {
        start(1, "g");
        reader.come(Map.of(FIRST, 0L, SECOND, 0L));
        next();
        reader.give(record(0, 10), record(1, 10));
        next();
        reader.awaitPause();
        SubscribeRequest.Partitions first = SubscribeRequest.Partitions.newBuilder()
                .addPartitions(SimpleApiRecordConverter.partition(FIRST))
                .build();

        session.onNext(SubscribeRequest.newBuilder().setPause(first).build());
        assertThat(reader.nextHold()).extracting(ConsumerRecord::offset).containsExactly(1L);
        session.onNext(credit(1_000));
        assertThat(reader.nextResumed()).containsExactly(SECOND);

        session.onNext(SubscribeRequest.newBuilder().setResume(first).build());
        assertThat(reader.nextResumed()).containsExactly(FIRST);
    }

    @Test
    void theEndIsReportedAfterTheLastRecordAndAgainAfterASeek() throws InterruptedException {
        reader.come(Map.of(FIRST, 0L));
        reader.give(record(0, 10), record(1, 10));
        reader.end();
        start(groupStart().setCreditBytes(1).setUntilEnd(true));
        next();
        assertThat(next().getRecordsCount()).isEqualTo(1);

        session.onNext(credit(1_000));
        assertThat(next().getRecordsCount()).isEqualTo(1);
        assertThat(next().getAtEnd()).isTrue();

        session.onNext(seek(target(FIRST).setOffset(2)));
        assertThat(next().getSoughtCount()).isEqualTo(1);
        assertThat(next().getAtEnd()).isTrue();
    }

    @Test
    void aReleaseThatNamesNoPartitionEndsTheStream() {
        start(1_000, "g");
        session.onNext(SubscribeRequest.newBuilder()
                .setRelease(SubscribeRequest.Release.newBuilder()
                        .addPartitions(io.lograft.proto.v1.TopicPartition.newBuilder()
                                .setTopic("t")
                                .setPartition(-1)))
                .build());
        assertEnd(ErrorCode.INVALID_REQUEST, "partition -1");
    }

    /** It would be met again at once, and again. */
    @Test
    void aDamagedBatchEndsTheStream() {
        start(1_000, "g");
        reader.fail(new LograftException(ErrorCode.CORRUPT_BATCH, "the checksum is wrong"));
        assertEnd(ErrorCode.CORRUPT_BATCH, "checksum");
    }

    @Test
    void aFailureOfTheReaderEndsTheStreamUnlessItPasses() throws InterruptedException {
        start(1_000, "");
        reader.fail(new LograftException(ErrorCode.LEADER_NOT_AVAILABLE, "not now"));
        reader.give(record(0, 10));
        assertThat(next().getRecordsCount()).isEqualTo(1);

        reader.fail(new LograftException(ErrorCode.OFFSET_OUT_OF_RANGE, "offset 9"));
        assertEnd(ErrorCode.OFFSET_OUT_OF_RANGE, "offset 9");
    }

    @Test
    void withoutAGroupATopicThatIsGoneEndsTheStream() {
        start(1_000, "");
        reader.fail(new LograftException(ErrorCode.UNKNOWN_TOPIC, "topic t was deleted"));
        assertEnd(ErrorCode.UNKNOWN_TOPIC, "was deleted");
    }

    @Test
    void messagesThatMakeNoSenseEndTheStream() {
        start(1_000, "");
        session.onNext(commit(position(FIRST, 1)));
        assertEnd(ErrorCode.INVALID_REQUEST, "commit on a stream without a group");
    }

    @Test
    void theFirstMessageIsChecked() {
        SubscribeRequest.Start good = SubscribeRequest.Start.newBuilder()
                .addTopics("t")
                .setCreditBytes(1)
                .build();
        SubscribeRequest.Start group = good.toBuilder().setGroup("g").build();
        assertThat(fault(good)).isNull();
        assertThat(fault(group)).isNull();
        assertThat(SubscribeRequestValidator.faultOfFirst(credit(5))).contains("not credit_bytes");
        assertThat(fault(good.toBuilder().setCreditBytes(0).build())).contains("credit_bytes 0");
        assertThat(fault(good.toBuilder().clearTopics().build())).contains("neither topics");
        assertThat(fault(good.toBuilder().addTopics("").build())).contains("a topic is empty");
        assertThat(fault(good.toBuilder().setTopicPattern("x").build())).contains("need a group");
        assertThat(fault(good.toBuilder().addPositions(position(FIRST, -4)).build()))
                .contains("offset -4");
        assertThat(fault(group.toBuilder().addPositions(position(FIRST, 4)).build()))
                .contains("positions with group 'g'");
        assertThat(fault(group.toBuilder().setSessionTimeoutMs(-1).build())).contains("session_timeout_ms -1");
        int twentyDaysMs = 20 * 86_400_000;
        assertThat(fault(group.toBuilder().setSessionTimeoutMs(twentyDaysMs + 1).build()))
                .contains("session_timeout_ms 1728000001");
        assertThat(fault(group.toBuilder().setSessionTimeoutMs(twentyDaysMs).build()))
                .isNull();
        assertThat(fault(group.toBuilder().setReleaseTimeoutMs(60_001).build())).contains("release_timeout_ms 60001");
        assertThat(fault(group.toBuilder().setReleaseTimeoutMs(60_000).build())).isNull();
        assertThat(SubscribeRequestValidator.faultOfNext(credit(-1), false)).contains("credit_bytes -1");
        assertThat(fault(good.toBuilder().setMaxPollIntervalMs(1).build())).contains("need a group");
        assertThat(fault(group.toBuilder().setMaxPollIntervalMs(-1).build())).contains("max_poll_interval_ms -1");
        assertThat(fault(good.toBuilder().setStartTimeMs(-1).build())).contains("start_time_ms -1");
        assertThat(fault(
                        group.toBuilder().setUntilEnd(true).setTopicPattern("x").build()))
                .contains("until_end");
        assertThat(SubscribeRequestValidator.faultOfNext(seek(target(FIRST)), false))
                .contains("has no offset");
        assertThat(SubscribeRequestValidator.faultOfNext(seek(target(FIRST).setOffset(-1)), false))
                .contains("negative");
        assertThat(SubscribeRequestValidator.faultOfNext(
                        SubscribeRequest.newBuilder().setStart(good).build(), false))
                .contains("a second time");
        SubscribeRequest ofALaterVersion = SubscribeRequest.newBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(
                                99,
                                UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                        .build())
                .build();
        assertThat(SubscribeRequestValidator.faultOfNext(ofALaterVersion, true)).contains("does not know");
    }

    @Test
    void nothingIsReadFromTheStreamWhileTooManyMessagesWait() {
        FakeCall<SubscribeResponse> other = new FakeCall<>();
        SimpleApiSubscribeSession nobodyDrains = new SimpleApiSubscribeSession(
                other, new SimpleApiRequestMemory(BrokerResourcePools.ofThisProcess(), Tenant.at("here")));
        nobodyDrains.onNext(SubscribeRequest.newBuilder()
                .setStart(SubscribeRequest.Start.newBuilder().addTopics("t").setCreditBytes(1))
                .build());
        for (int i = 0; i < 63; i++) {
            assertThat(other.requested()).isEqualTo(2 + i);
            nobodyDrains.onNext(credit(1));
        }
        assertThat(other.requested()).isEqualTo(64);

        nobodyDrains.drain(request -> {});
        assertThat(other.requested()).isEqualTo(65);
    }

    private static String fault(SubscribeRequest.Start start) {
        return SubscribeRequestValidator.faultOfFirst(
                SubscribeRequest.newBuilder().setStart(start).build());
    }

    private void start(long creditBytes, String group) {
        session.onNext(SubscribeRequest.newBuilder()
                .setStart(SubscribeRequest.Start.newBuilder()
                        .addTopics("t")
                        .setGroup(group)
                        .setCreditBytes(creditBytes))
                .build());
    }

    private void start(SubscribeRequest.Start.Builder start) {
        session.onNext(SubscribeRequest.newBuilder().setStart(start).build());
    }

    private static SubscribeRequest.Start.Builder groupStart() {
        return SubscribeRequest.Start.newBuilder().addTopics("t").setGroup("g").setCreditBytes(1_000);
    }

    private static SubscribeRequest.SeekTarget.Builder target(TopicPartition partition) {
        return SubscribeRequest.SeekTarget.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition());
    }

    private static SubscribeRequest seek(SubscribeRequest.SeekTarget.Builder... targets) {
        SubscribeRequest.Seek.Builder seek = SubscribeRequest.Seek.newBuilder();
        List.of(targets).forEach(seek::addTargets);
        return SubscribeRequest.newBuilder().setSeek(seek).build();
    }

    private static SubscribeRequest credit(long bytes) {
        return SubscribeRequest.newBuilder().setCreditBytes(bytes).build();
    }

    private static SubscribeRequest commit(SubscribeRequest.Position... positions) {
        return SubscribeRequest.newBuilder()
                .setCommit(SubscribeRequest.Commit.newBuilder().addAllPositions(List.of(positions)))
                .build();
    }

    private static SubscribeRequest release(TopicPartition partition) {
        return SubscribeRequest.newBuilder()
                .setRelease(SubscribeRequest.Release.newBuilder()
                        .addPartitions(SimpleApiRecordConverter.partition(partition)))
                .build();
    }

    private static SubscribeRequest.Position position(TopicPartition partition, long offset) {
        return SubscribeRequest.Position.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setOffset(offset)
                .build();
    }

    private static ConsumerRecord record(long offset, int sizeBytes) {
        return ConsumedRecords.of(FIRST, offset, 0, null, new byte[sizeBytes]);
    }

    private static int plainSize(ConsumerRecord record) {
        return SimpleApiRecordConverter.fromSdk(record).getSerializedSize();
    }

    private static Failure failure(ErrorCode code) {
        return Failure.newBuilder().setCode(ErrorCodes.toProto(code)).build();
    }

    private static ErrorCode code(Failure failure) {
        return ErrorCodes.fromProto(failure.getCode());
    }

    private SubscribeResponse next() throws InterruptedException {
        SubscribeResponse next = call.sent.poll(10, TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return next;
    }

    private void assertEnd(ErrorCode code, String part) {
        CompletionException failure = catchThrowableOfType(
                CompletionException.class,
                () -> call.done.orTimeout(10, TimeUnit.SECONDS).join());
        RemoteError error = GrpcErrors.of(failure.getCause());
        assertThat(error.code()).isEqualTo(code);
        assertThat(error.message()).contains(part);
    }
}
