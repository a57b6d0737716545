package io.lograft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.ExplainAccessResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The messages in these tests are those of release 0.5.0. Do not reword them. */
final class LegacyBrokerMessagesTest {
    private static final String TRUNCATED = "the record at 41 of epoch 3 is gone; the logs diverge at 17";
    private static final String RETENTION =
            " ago, after 10080 minutes without members or commits (offsets.retention.minutes)";
    private static final String PRODUCERS =
            "this broker has 9 producer states, and takes no new producer of ann (client id 'app')"
                    + " until some expire; reuse producers instead of creating new ones (limit max.producer.states)";

    private static Failure received(ErrorCode code, String message) {
        Failure failure = ErrorCodes.read(ErrorCodes.failure(code, message));
        assertThat(GrpcErrors.of(GrpcErrors.exception(code, message)).failure()).isEqualTo(failure);
        assertThat(failure.message()).isEqualTo(message);
        return failure;
    }

    @Test
    void decodesTheDivergingOffset() {
        assertThat(received(ErrorCode.LOG_TRUNCATED, TRUNCATED).detail(Failure.DIVERGING_OFFSET))
                .contains("17");
    }

    @ParameterizedTest
    @CsvSource({"less than a minute,0", "1 minute,60000", "12 minutes,720000"})
    void decodesWhenAGroupExpired(String age, String ms) {
        Failure failure = received(ErrorCode.UNKNOWN_GROUP, "no group 'g': its offsets expired " + age + RETENTION);

        assertThat(failure.detail(Failure.EXPIRED_AGO_MS)).contains(ms);
    }

    @Test
    void decodesAHiddenTopic() {
        Failure denial = received(
                ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                "User:ann from 127.0.0.1 may not read the topic with the id 00000000000000010000000000000002");

        assertThat(denial.naming(new TopicId(1, 2), "orders").message())
                .isEqualTo("User:ann from 127.0.0.1 may not read topic:orders");
    }

    @Test
    void decodesTheLimit() {
        String advice =
                "; all records of orders-0 from sequence 2 on have failed: send them again with another producer or stream";

        assertThat(received(ErrorCode.BUSY, PRODUCERS))
                .isEqualTo(new Failure(ErrorCode.BUSY, PRODUCERS).withLimit("max.producer.states"));
        assertThat(received(ErrorCode.BUSY, PRODUCERS + advice).limit()).isEqualTo("max.producer.states");
    }

    @Test
    void decodesThatAStreamMayHaveWritten() {
        Failure failure = received(
                ErrorCode.BUSY,
                "ann has its share of the 9 partitions that the publishers at this broker write to"
                        + " (limit publish-streams); records without an answer may have been written");

        assertThat(failure.limit()).isEqualTo("publish-streams");
        assertThat(failure.detail(Failure.MAY_BE_WRITTEN)).isPresent();
    }

    @Test
    void ignoresOtherCodesAndQuotedNames() {
        assertThat(received(ErrorCode.INTERNAL, TRUNCATED).details()).isEmpty();
        assertThat(received(ErrorCode.BUSY, "group 'a (limit open-calls)' is loading")
                        .limit())
                .isEmpty();
        assertThat(received(ErrorCode.UNKNOWN_GROUP, "no group 'g': its offsets expired 1 minute" + RETENTION + "'")
                        .details())
                .isEmpty();
    }

    @Test
    void sentDataTakePrecedence() {
        Failure sent = new Failure(ErrorCode.LOG_TRUNCATED, TRUNCATED).withDetail(Failure.DIVERGING_OFFSET, 5);

        assertThat(ErrorCodes.read(ErrorCodes.failure(sent))).isEqualTo(sent);
    }

    @Test
    void anAllowedUserNeedNotBeASuperUser() {
        ExplainAccessResponse.Builder allowed =
                ExplainAccessResponse.newBuilder().setAllowed(true);

        assertThat(LegacyBrokerMessages.isSuperUser(allowed.build())).isFalse();
        allowed.setReason("the user is among super.users");
        assertThat(LegacyBrokerMessages.isSuperUser(allowed.build())).isTrue();
        allowed.setSuperUser(false);
        assertThat(LegacyBrokerMessages.isSuperUser(allowed.build())).isFalse();
    }
}
