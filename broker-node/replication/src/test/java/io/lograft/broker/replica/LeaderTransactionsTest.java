package io.lograft.broker.replica;

import static io.lograft.broker.participant.TransactionProtocolVersion.CLASSIC;
import static io.lograft.broker.participant.TransactionProtocolVersion.V2;
import static io.lograft.record.TransactionMarker.Outcome.ABORT;
import static io.lograft.record.TransactionMarker.Outcome.COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionReply.Admitted;
import io.lograft.broker.participant.TransactionReply.Refused;
import io.lograft.model.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A leader between a producer and a coordinator whose messages come late, twice or not at all. */
final class LeaderTransactionsTest {
    private final TransactionalLeader leader = new TransactionalLeader();

    @Test
    void aTransactionFromBeforeAnExchangeCannotWriteItsBatchAgain() {
        leader.open(0, V2, 1);
        leader.leadRenamed();

        assertThat(leader.code(leader.records(0, 0, V2))).isEqualTo(ErrorCode.INVALID_TRANSACTION_STATE);

        leader.marker(0, V2, 1, ABORT);
        leader.open(1, V2, 2);
        assertThat(leader.log).containsExactly("0:0", "ABORT 1", "1:0");
    }

    @Test
    void batchesWaitForOneAdmissionAndKeepTheirOrder() {
        for (int sequence = 0; sequence < 5; sequence++) {
            leader.records(0, sequence, V2);
        }
        assertThat(leader.log).isEmpty();
        leader.answer(new Admitted(1));
        leader.records(0, 5, V2);
        assertThat(leader.log).containsExactly("0:0", "0:1", "0:2", "0:3", "0:4", "0:5");
        assertThat(leader.questions).isEmpty();
    }

    @Test
    void parkedBytesAreBoundedAndComeFreeAgain() {
        leader.batchBytes = (int) (ParkedTransactionalBatches.BYTES_MAX / 2);
        leader.records(0, 0, V2);
        leader.records(0, 1, V2);
        assertThat(leader.code(leader.records(0, 2, V2))).isEqualTo(ErrorCode.BUSY);
        leader.answer(new Admitted(1));

        leader.records(1, 0, V2);
        assertThat(leader.code(leader.records(1, 1, V2))).isNull();
    }

    @ParameterizedTest
    @EnumSource
    void aBatchWhoseAdmissionIsOvertakenByItsMarkerIsRefused(TransactionProtocolVersion flow) {
        long late = leader.records(0, 0, flow);
        leader.marker(0, flow, 1, ABORT);
        leader.answer(new Admitted(1));
        assertThat(leader.code(late).isRetriable()).isFalse();
        assertThat(leader.log).containsExactly("ABORT 1");
    }

    @Test
    void theAnswerToAQuestionOfAnEndedTransactionAdmitsNoLaterBatch() {
        leader.records(0, 0, CLASSIC);
        leader.marker(0, CLASSIC, 1, ABORT);
        long next = leader.records(0, 0, CLASSIC);
        leader.answer(new Refused(ErrorCode.INVALID_TRANSACTION_STATE, "ended"));
        assertThat(leader.code(next)).isNull();
        leader.answer(new Admitted(2));
        assertThat(leader.log).containsExactly("ABORT 1", "0:0");
    }

    @Test
    void aBatchBehindItsMarkerIsNotAdmittedByADeposedCoordinator() {
        leader.open(0, CLASSIC, 1);
        leader.marker(0, CLASSIC, 1, COMMIT);
        long late = leader.records(0, 1, CLASSIC);
        leader.answer(new Admitted(1));
        leader.pass(LeaderTransactions.RETRY_MS);
        leader.answer(new Refused(ErrorCode.INVALID_TRANSACTION_STATE, "ended"));
        assertThat(leader.code(late)).isEqualTo(ErrorCode.INVALID_TRANSACTION_STATE);
        assertThat(leader.log).containsExactly("0:0", "COMMIT 1");
    }

    @Test
    void aV2BatchBehindItsMarkerIsFencedWithoutAQuestion() {
        leader.open(0, V2, 1);
        leader.marker(0, V2, 1, COMMIT);
        assertThat(leader.code(leader.records(0, 1, V2))).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(leader.questions).isEmpty();
    }

    @Test
    void theNextV2TransactionWaitsBehindTheMarkerOfTheLast() {
        leader.open(0, V2, 1);
        leader.records(1, 0, V2);
        leader.marker(0, V2, 1, COMMIT);
        leader.answer(new Admitted(2));
        assertThat(leader.log).containsExactly("0:0", "COMMIT 1", "1:0");
    }

    @Test
    void aRepeatedMarkerLeavesTheNextTransactionOpenAndIsAnsweredOnceTheLogIsCommitted() {
        leader.open(0, CLASSIC, 1);
        leader.isFlushing = false;
        long first = leader.marker(0, CLASSIC, 1, COMMIT);
        leader.records(0, 1, CLASSIC);
        leader.answer(new Admitted(2));
        long repeat = leader.marker(0, CLASSIC, 1, COMMIT);
        assertThat(leader.code(first)).isNull();
        assertThat(leader.code(repeat)).isNull();

        leader.isFlushing = true;
        leader.pass(1);
        assertThat(List.of(leader.code(first), leader.code(repeat))).containsOnly(ErrorCode.NONE);
        assertThat(leader.log).containsExactly("0:0", "COMMIT 1", "0:1");
    }

    @Test
    void anotherTransactionalIdCannotWriteIntoAnOpenTransaction() {
        leader.open(0, V2, 1);
        leader.transactionalId = "other";
        long foreign = leader.records(0, 1, V2);
        leader.transactionalId = "payments";
        leader.records(0, 1, V2);
        leader.answer(new Refused(ErrorCode.UNKNOWN_TRANSACTIONAL_ID, "not its producer id"));
        assertThat(leader.code(foreign)).isEqualTo(ErrorCode.UNKNOWN_TRANSACTIONAL_ID);
        assertThat(leader.log).containsExactly("0:0", "0:1");
    }

    @Test
    void aCoordinatorThatCannotAnswerIsAskedAgainUntilTheBatchTimesOut() {
        long first = leader.records(0, 0, V2);
        long second = leader.records(0, 1, V2);
        leader.answer(new Refused(ErrorCode.NOT_COORDINATOR, "moved"));
        assertThat(leader.questions).isEmpty();
        leader.pass(LeaderTransactions.RETRY_MS);
        assertThat(leader.questions).hasSize(1);

        leader.pass(TransactionalLeader.TIMEOUT_MS);
        leader.answer(new Admitted(1));
        assertThat(List.of(leader.code(first), leader.code(second))).containsOnly(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(leader.log).isEmpty();
    }

    @Test
    void aFailedAppendStrandsNoParkedBatch() {
        long first = leader.records(0, 0, V2);
        long second = leader.records(0, 1, V2);
        leader.failsNextAppend = true;
        leader.answer(new Admitted(1));
        assertThat(leader.code(first)).isEqualTo(ErrorCode.DISK_FULL);
        assertThat(leader.code(second)).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE);
    }

    @Test
    void aNewLeaderEpochRefusesWhatIsParkedAndIgnoresItsAnswer() {
        long parked = leader.records(0, 0, V2);
        leader.leadAgain();
        assertThat(leader.code(parked)).isEqualTo(ErrorCode.NOT_LEADER);
        leader.records(0, 0, V2);
        leader.answer(new Admitted(1));
        assertThat(leader.log).isEmpty();
        leader.answer(new Admitted(1));
        assertThat(leader.log).containsExactly("0:0");
    }

    @Test
    void aNewLeaderAsksAboutAnOpenTransactionUntilItCanEndIt() {
        leader.open(0, V2, 1);
        leader.leadAgain();
        leader.pass(LeaderTransactions.REVIEW_MS);
        leader.answer(new TransactionReply.Held("payments"));
        leader.pass(LeaderTransactions.REVIEW_MS);
        leader.answer(new TransactionReply.Orphaned(TransactionalLeader.decision(0, V2, 1, COMMIT)));
        assertThat(leader.log).containsExactly("0:0", "COMMIT 1");

        leader.pass(2 * LeaderTransactions.REVIEW_MS);
        assertThat(leader.questions).isEmpty();
    }

    @Test
    void aLateAnswerAboutAnOrphanDoesNotEndTheNextTransaction() {
        leader.open(0, CLASSIC, 1);
        leader.pass(LeaderTransactions.REVIEW_MS);
        leader.pass(LeaderTransactions.REVIEW_MS);
        ReplicaEffect.CoordinatorRequest slow = leader.questions.removeFirst();
        leader.marker(0, CLASSIC, 1, COMMIT);
        leader.records(0, 1, CLASSIC);
        leader.answer(new Admitted(2));

        leader.questions.add(slow);
        leader.answer(new TransactionReply.Orphaned(TransactionalLeader.decision(0, CLASSIC, 0, ABORT)));
        assertThat(leader.log).containsExactly("0:0", "COMMIT 1", "0:1");
    }

    @Test
    void aTransactionThatLostItsMarkerEndsBeforeANewerEpochWrites() {
        leader.open(0, V2, 1);
        leader.records(1, 0, V2);
        leader.answer(new Admitted(2));
        leader.answer(new TransactionReply.Orphaned(TransactionalLeader.decision(0, CLASSIC, 0, ABORT)));
        assertThat(leader.log).containsExactly("0:0", "ABORT 0", "1:0");
    }

    @Test
    void theCommitOfANewerEpochDoesNotCommitATransactionThatLostItsMarker() {
        leader.open(0, CLASSIC, 1);
        assertThat(leader.code(leader.marker(1, CLASSIC, 2, COMMIT)).isRetriable())
                .isTrue();
        leader.marker(1, CLASSIC, 2, COMMIT);
        assertThat(leader.log).containsExactly("0:0", "ABORT 0", "COMMIT 2");
    }
}
