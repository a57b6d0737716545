package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** When a command that waits says so. */
final class WaitNoticeTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final WaitNotice notice =
            new WaitNotice(new PrintStream(printed, true, StandardCharsets.UTF_8), "waiting", () -> "");

    @Test
    void aNewReasonIsShownAtOnceAndProgressEveryFewSeconds() {
        notice.show(1_000, "");
        notice.show(2_000, "1 of 9 topics");
        notice.show(3_000, "2 of 9 topics");
        notice.show(7_000, "3 of 9 topics");
        notice.show(13_000, "3 of 9 topics");
        notice.show(17_000, "3 of 9 topics");

        assertThat(printed.toString(StandardCharsets.UTF_8).lines())
                .containsExactly(
                        "waiting",
                        "waiting: 1 of 9 topics",
                        "waiting: 3 of 9 topics (7 s)",
                        "waiting: 3 of 9 topics (17 s)");
    }

    @Test
    void nothingFollowsTheCommandsResult() {
        notice.close();
        notice.show(1_000, "late");

        assertThat(printed.size()).isZero();
    }
}
