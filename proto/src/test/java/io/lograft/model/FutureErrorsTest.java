package io.lograft.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/** Unwrapping removes the wrappers of futures, and no other exception. */
final class FutureErrorsTest {
    @Test
    void removesOnlyTheWrappersOfFutures() {
        IOException checked = new IOException("disk");
        RuntimeException own = new IllegalStateException(checked);

        assertThat(FutureErrors.unwrap(new CompletionException(new ExecutionException(own))))
                .isSameAs(own);
        assertThat(FutureErrors.unwrap(null)).isNull();
        assertThat(FutureErrors.unchecked(new ExecutionException(own))).isSameAs(own);
        assertThat(FutureErrors.unchecked(new ExecutionException(checked))).hasCause(checked);
    }
}
