package io.lograft.broker.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.group.GroupReply;
import io.lograft.model.ErrorCode;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** An OffsetFetch that reaches the right broker before its replica leads. */
final class StartingCoordinatorWaitTest {
    private static final GroupReply NOT_YET = new GroupReply.Refused(ErrorCode.NOT_COORDINATOR, "not yet");
    private static final GroupReply OTHER = new GroupReply.Refused(ErrorCode.UNKNOWN_MEMBER, "unknown");

    private int queryCount;

    private GroupReply replyAfter(int refusalCount, boolean isNamedHere) {
        return new StartingCoordinatorWait(
                        () -> CompletableFuture.completedFuture(++queryCount > refusalCount ? OTHER : NOT_YET),
                        () -> isNamedHere,
                        Runnable::run)
                .reply()
                .resultNow();
    }

    @Test
    void getsTheCoordinatorsAnswer() {
        assertThat(replyAfter(3, true)).isEqualTo(OTHER);
        assertThat(queryCount).isEqualTo(4);
    }

    @Test
    void isRefusedAtOnceByAnotherBroker() {
        assertThat(replyAfter(3, false)).isEqualTo(NOT_YET);
    }

    @Test
    void doesNotWaitForEver() {
        assertThat(replyAfter(Integer.MAX_VALUE, true)).isEqualTo(NOT_YET);
        assertThat(queryCount).isEqualTo(StartingCoordinatorWait.ATTEMPTS_MAX);
    }
}
