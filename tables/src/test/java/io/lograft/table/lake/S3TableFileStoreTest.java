package io.lograft.table.lake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.lograft.broker.remote.store.ObjectStoreException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class S3TableFileStoreTest {
    private long nowMs;

    @Test
    void aRequestOutlastsAStoreThatIsBusyForASecond() throws IOException {
        assertThat(S3TableFileStore.withRetries(() -> answerFrom(1_000), ms -> nowMs += ms))
                .isEqualTo("stored");
    }

    @Test
    void aStoreThatStaysBusyFailsTheRequestWithItsMessage() {
        assertThatIOException()
                .isThrownBy(() -> S3TableFileStore.withRetries(() -> answerFrom(60_000), ms -> nowMs += ms))
                .withMessage("503 SlowDown");
        assertThat(nowMs).isEqualTo(1_500);
    }

    private String answerFrom(long busyUntilMs) throws ObjectStoreException {
        if (nowMs < busyUntilMs) {
            throw new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, "503 SlowDown");
        }
        return "stored";
    }
}
