package io.lograft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicId;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A failure keeps its data in a response and in the trailers of a call. */
final class FailureEncodingTest {
    private static final Failure FULL = new Failure(ErrorCode.BUSY, "full")
            .withLimit("open-calls")
            .withRemedy(Failure.Remedy.RESEND_RECORDS)
            .withDetail("sequence", 7)
            .withAdvice("resend")
            .withPrefix("broker 1: ");

    @Test
    void adviceIsInTheMessageButNotInTheReason() {
        assertThat(FULL)
                .isEqualTo(new Failure(
                        ErrorCode.BUSY,
                        "broker 1: full; resend",
                        "broker 1: full",
                        Failure.Remedy.RESEND_RECORDS,
                        "open-calls",
                        Map.of("sequence", "7")));
    }

    @Test
    void bothEncodingsKeepAllFields() {
        assertThat(ErrorCodes.read(ErrorCodes.failure(FULL))).isEqualTo(FULL);
        assertThat(GrpcErrors.of(GrpcErrors.exception(FULL)).failure()).isEqualTo(FULL);
    }

    @Test
    void missingFieldsAndUnknownRemediesLeaveTheMessage() {
        Failure plain = new Failure(ErrorCode.BUSY, "full");

        assertThat(GrpcErrors.of(GrpcErrors.exception(plain)).details()).isEmpty();
        assertThat(GrpcErrors.of(GrpcErrors.exception(plain)).failure()).isEqualTo(plain);
        assertThat(ErrorCodes.read(
                        ErrorCodes.failure(plain).toBuilder().setRemedy("NEWER").build()))
                .isEqualTo(plain);
    }

    @Test
    void aClientNamesTheTopicThatADenialHides() {
        TopicId id = new TopicId(1, 2);
        Failure denial = ErrorCodes.read(ErrorCodes.failure(
                Failure.ofHiddenTopic(ErrorCode.TOPIC_AUTHORIZATION_FAILED, "ann may not read", id)));

        assertThat(denial.message()).isEqualTo("ann may not read the topic with the id " + id);
        assertThat(denial.naming(id, "orders").message()).isEqualTo("ann may not read topic:orders");
        assertThat(denial.naming(new TopicId(3, 4), "other")).isEqualTo(denial);
    }
}
