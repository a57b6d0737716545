package io.lograft.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.lograft.broker.concurrent.ManualLoop;
import io.lograft.broker.fuzz.AnsweringChannel;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.ChangeVotersRequest;
import io.lograft.proto.v1.ChangeVotersResponse;
import io.lograft.wire.GrpcErrors;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A change of the voters on its way over controllers that answer one after the other. */
final class BrokerToControllerSenderTest {
    private static final ChangeVotersResponse DONE =
            ChangeVotersResponse.newBuilder().setControllerId(2).build();

    private final ManualLoop time = new ManualLoop();
    private final AnsweringChannel last = new AnsweringChannel(DONE.toByteArray());

    @Test
    void aChangeWithAnUnknownOutcomeIsRepeatedAtTheNextController() {
        assertThat(remove(
                        10_000,
                        refusing(ErrorCode.OUTCOME_UNKNOWN),
                        refusing(ErrorCode.VOTER_CHANGE_IN_PROGRESS),
                        last))
                .isCompletedWithValue(DONE);
        assertThat(((ChangeVotersRequest) last.lastRequest()).getIsRepeated()).isTrue();
    }

    @Test
    void aVoterChangeThatNoControllerBeganIsNotMarkedAsRepeated() {
        assertThat(remove(10_000, refusing(ErrorCode.NOT_CONTROLLER), last)).isCompletedWithValue(DONE);
        assertThat(((ChangeVotersRequest) last.lastRequest()).getIsRepeated()).isFalse();
    }

    @Test
    void theOutcomeStaysUnknownWithoutAnotherController() {
        assertThat(errorOf(remove(10_000, refusing(ErrorCode.OUTCOME_UNKNOWN)))).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    }

    @Test
    void aChangeWhoseTimeIsOverIsNotRepeated() {
        assertThat(errorOf(remove(900, refusing(ErrorCode.OUTCOME_UNKNOWN), last)))
                .isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    }

    private static ManagedChannel refusing(ErrorCode error) {
        return new AnsweringChannel(GrpcErrors.exception(error, "refused"));
    }

    private static ErrorCode errorOf(CompletableFuture<?> outcome) {
        return GrpcErrors.of(outcome.exceptionNow()).code();
    }

    private CompletableFuture<ChangeVotersResponse> remove(int timeoutMs, ManagedChannel... controllers) {
        Queue<ManagedChannel> inTurn = new ArrayDeque<>(List.of(controllers));
        CompletableFuture<ChangeVotersResponse> outcome = new BrokerToControllerSender(
                        time.loop(), new MetadataImageTracker(), inTurn::poll, timeoutMs)
                .changeVoters(ChangeVotersRequest.newBuilder()
                        .setRemove(1)
                        .setTimeoutMs(timeoutMs)
                        .build());
        time.pass(timeoutMs + 1);
        return outcome;
    }
}
