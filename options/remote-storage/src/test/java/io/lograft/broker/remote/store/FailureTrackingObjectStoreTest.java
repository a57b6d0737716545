package io.lograft.broker.remote.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.assertj.core.api.ThrowableAssert;
import org.junit.jupiter.api.Test;

final class FailureTrackingObjectStoreTest {
    private long wallMs;
    private final MemoryStore real = new MemoryStore();
    private final FailureTrackingObjectStore watched = new FailureTrackingObjectStore(real, () -> wallMs);

    private void fails(int times, ThrowableAssert.ThrowingCallable request) {
        for (int i = 0; i < times; i++) {
            wallMs += 1_000;
            assertThatThrownBy(request).isInstanceOf(ObjectStoreException.class);
        }
    }

    @Test
    void aStoreFailsFromTheThirdFailedWriteUntilOneSucceeds() throws ObjectStoreException {
        real.refuses = call -> call.equals("put a");
        fails(2, () -> watched.put("a", List.of()));
        assertThat(watched.failingSinceMs()).isEmpty();

        fails(1, () -> watched.put("a", List.of()));
        watched.list("", "");
        assertThat(watched.failingSinceMs()).hasValue(1_000);

        watched.put("b", List.of());
        assertThat(watched.failingSinceMs()).isEmpty();
        assertThat(watched.lastFailure())
                .contains(new FailureTrackingObjectStore.Incident(3_000, "no answer to put a"));
    }

    @Test
    void failedReadsAreForgottenWhenNoReaderRetries() {
        real.refuses = call -> true;
        fails(3, () -> watched.get("a"));
        assertThat(watched.failingSinceMs()).isPresent();

        wallMs += 121_000;
        assertThat(watched.failingSinceMs()).isEmpty();
    }

    @Test
    void missingObjectsAndRefusedDeletionsAreOnlyRemembered() {
        real.refuses = call -> call.startsWith("delete");
        fails(5, () -> watched.delete(List.of("a")));
        fails(5, () -> watched.get("a"));

        assertThat(watched.failingSinceMs()).isEmpty();
        assertThat(watched.lastFailure().orElseThrow().message()).contains("a is missing");
    }
}
