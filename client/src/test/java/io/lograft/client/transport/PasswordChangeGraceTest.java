package io.lograft.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lograft.model.ErrorCode;
import io.lograft.wire.GrpcErrors;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class PasswordChangeGraceTest {
    private long nowMs = -5;
    private final PasswordChangeGrace grace = new PasswordChangeGrace(() -> nowMs);

    /** Returns the error that the caller sees of a call that the broker ends as unauthenticated. */
    private ErrorCode endOfCall(boolean wasAccepted) {
        AtomicReference<ErrorCode> seen = new AtomicReference<>();
        grace.around(new EndingCall(wasAccepted))
                .start(
                        new ClientCall.Listener<>() {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                seen.set(GrpcErrors.of(status.asRuntimeException(trailers))
                                        .code());
                            }
                        },
                        new Metadata());
        return seen.get();
    }

    @Test
    void aPasswordThatHasNeverWorkedIsRefusedAtOnce() {
        assertThat(endOfCall(false)).isEqualTo(ErrorCode.UNAUTHENTICATED);
    }

    @Test
    void eachChangeOfAPasswordIsRetriedForSomeSeconds() {
        for (int change = 0; change < 2; change++) {
            assertThat(endOfCall(true))
                    .as("a stream that may have had an effect")
                    .isEqualTo(ErrorCode.UNAUTHENTICATED);
            nowMs += 60_000;
            assertThat(endOfCall(false)).isEqualTo(ErrorCode.BUSY);
            nowMs += PasswordChangeGrace.GRACE_MS - 1;
            assertThat(endOfCall(false)).isEqualTo(ErrorCode.BUSY);
            nowMs++;
            assertThat(endOfCall(false)).isEqualTo(ErrorCode.UNAUTHENTICATED);
        }
    }

    private static final class EndingCall extends ClientCall<String, String> {
        private final boolean isAccepted;

        EndingCall(boolean isAccepted) {
            this.isAccepted = isAccepted;
        }

        @Override
        public void start(Listener<String> listener, Metadata headers) {
            if (isAccepted) {
                listener.onHeaders(new Metadata());
            }
            var refusal = GrpcErrors.exception(ErrorCode.UNAUTHENTICATED, "the password is wrong");
            listener.onClose(refusal.getStatus(), refusal.getTrailers());
        }

        @Override
        public void request(int count) {}

        @Override
        public void cancel(String message, Throwable cause) {}

        @Override
        public void halfClose() {}

        @Override
        public void sendMessage(String message) {}
    }
}
