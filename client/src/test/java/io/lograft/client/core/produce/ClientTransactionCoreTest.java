package io.lograft.client.core.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.core.produce.ClientTransactionCore.Next;
import io.lograft.client.core.produce.ClientTransactionCore.TransactionError;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import org.junit.jupiter.api.Test;

class ClientTransactionCoreTest {
    private final ClientTransactionCore progress = new ClientTransactionCore();

    @Test
    void aCommitThatMayHaveSucceededNeverGetsADefiniteError() {
        for (ErrorCode code : ErrorCode.values()) {
            if (code != ErrorCode.NONE && code != ErrorCode.TRANSACTION_ABORTED) {
                ClientTransactionCore repeatedByCaller = committing();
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
        ClientTransactionCore unanswered = committing();
        TransactionError error = unanswered.endFailed(failure(ErrorCode.UNAVAILABLE), false);

        assertThat(error.next()).isEqualTo(Next.REPEAT);
        assertThat(unanswered.abort()).isEqualTo(error);
        assertThat(unanswered.begin()).isEqualTo(error);
        assertThat(unanswered.write()).isEqualTo(error);
        assertThat(unanswered.commit()).isNull();
        unanswered.ended();
        assertThat(unanswered.begin()).isNull();
    }

    @Test
    void aFailedWriteLeavesOnlyTheAbort() {
        progress.begin();
        progress.write();
        TransactionError error = progress.writeFailed(failure(ErrorCode.RECORD_TOO_LARGE));

        assertThat(error.next()).isEqualTo(Next.ABORT);
        assertThat(progress.write()).isEqualTo(error);
        assertThat(progress.commit()).isEqualTo(error);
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

        ClientTransactionCore fenced = committing();
        TransactionError error = fenced.endFailed(failure(ErrorCode.PRODUCER_FENCED), false);
        assertThat(error).isEqualTo(new TransactionError(failure(ErrorCode.PRODUCER_FENCED), Next.GIVE_UP));
        assertThat(fenced.abort()).isEqualTo(error);
        assertThat(fenced.begin()).isEqualTo(error);
    }

    @Test
    void callsInAWrongOrderAreRefused() {
        assertThatThrownBy(progress::write).hasMessageContaining("begin()");
        assertThatThrownBy(progress::commit).hasMessageContaining("begin()");
        progress.begin();
        assertThatThrownBy(progress::begin).hasMessageContaining("already open");
    }

    private static ClientTransactionCore committing() {
        ClientTransactionCore made = new ClientTransactionCore();
        made.begin();
        made.write();
        made.commit();
        return made;
    }

    private static Failure failure(ErrorCode code) {
        return new Failure(code, "refused");
    }
}
