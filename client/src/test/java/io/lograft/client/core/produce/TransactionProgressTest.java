package io.lograft.client.core.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.core.produce.TransactionProgress.Next;
import io.lograft.client.core.produce.TransactionProgress.Setback;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import org.junit.jupiter.api.Test;

class TransactionProgressTest {
    private final TransactionProgress progress = new TransactionProgress();

    @Test
    void aCommitThatMayHaveSucceededNeverGetsADefiniteError() {
        for (ErrorCode code : ErrorCode.values()) {
            if (code != ErrorCode.NONE && code != ErrorCode.TRANSACTION_ABORTED) {
                TransactionProgress repeatedByCaller = committing();
                repeatedByCaller.endFailed(failure(ErrorCode.REQUEST_TIMED_OUT), false);
                assertThat(repeatedByCaller.commit()).isNull();
                assertThat(repeatedByCaller
                                .endFailed(failure(code), false)
                                .failure()
                                .code())
                        .isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
                assertThat(committing().endFailed(failure(code), true).failure().code())
                        .isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
            }
        }
    }

    @Test
    void anUnansweredCommitCanOnlyBeRepeated() {
        TransactionProgress unanswered = committing();
        Setback setback = unanswered.endFailed(failure(ErrorCode.UNAVAILABLE), false);

        assertThat(setback.next()).isEqualTo(Next.REPEAT);
        assertThat(unanswered.abort()).isEqualTo(setback);
        assertThat(unanswered.begin()).isEqualTo(setback);
        assertThat(unanswered.write()).isEqualTo(setback);
        assertThat(unanswered.commit()).isNull();
        unanswered.ended();
        assertThat(unanswered.begin()).isNull();
    }

    @Test
    void aFailedWriteLeavesOnlyTheAbort() {
        progress.begin();
        progress.write();
        Setback setback = progress.writeFailed(failure(ErrorCode.RECORD_TOO_LARGE));

        assertThat(setback.next()).isEqualTo(Next.ABORT);
        assertThat(progress.write()).isEqualTo(setback);
        assertThat(progress.commit()).isEqualTo(setback);
        assertThat(progress.abort()).isNull();
        assertThat(progress.endFailed(failure(ErrorCode.BUSY), true).next()).isEqualTo(Next.REPEAT);
        assertThat(progress.commit()).isNotNull();
        assertThat(progress.abort()).isNull();
        progress.ended();
        assertThat(progress.begin()).isNull();
        assertThat(progress.hasWrites()).isFalse();
    }

    @Test
    void aTimeoutIsOverAfterAnAbortButFencingIsFinal() {
        assertThat(committing()
                        .endFailed(failure(ErrorCode.TRANSACTION_ABORTED), true)
                        .next())
                .isEqualTo(Next.ABORT);

        TransactionProgress fenced = committing();
        Setback setback = fenced.endFailed(failure(ErrorCode.PRODUCER_FENCED), false);
        assertThat(setback).isEqualTo(new Setback(failure(ErrorCode.PRODUCER_FENCED), Next.GIVE_UP));
        assertThat(fenced.abort()).isEqualTo(setback);
        assertThat(fenced.begin()).isEqualTo(setback);
    }

    @Test
    void callsInAWrongOrderAreRefused() {
        assertThatThrownBy(progress::write).hasMessageContaining("begin()");
        assertThatThrownBy(progress::commit).hasMessageContaining("begin()");
        progress.begin();
        assertThatThrownBy(progress::begin).hasMessageContaining("already open");
    }

    private static TransactionProgress committing() {
        TransactionProgress made = new TransactionProgress();
        made.begin();
        made.write();
        made.commit();
        return made;
    }

    private static Failure failure(ErrorCode code) {
        return new Failure(code, "refused");
    }
}
