package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class SchemaAdminTest {
    @Test
    void aSearchIsContinuedWhileItGetsCloserToItsEnd() {
        assertThat(lastAnswer(9, 7, 7, 8, 3, 3, 0, 5)).isZero();
        assertThat(lastAnswer(9, 9, 10, 11, 0)).isEqualTo(11);
    }

    private static int lastAnswer(Integer... unreadCounts) {
        return SchemaAdmin.repeatUntilSearched(List.of(unreadCounts).iterator()::next, Integer::longValue);
    }
}
