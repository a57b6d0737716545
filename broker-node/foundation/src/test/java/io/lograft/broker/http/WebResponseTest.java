package io.lograft.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import org.junit.jupiter.api.Test;

/** Tests the HTTP status of error responses. */
final class WebResponseTest {
    @Test
    void everyAuthorizationFailureIsForbidden() {
        assertThat(ErrorCode.values())
                .filteredOn(
                        code -> WebResponse.refusal(new Failure(code, "denied")).status() == 403)
                .containsExactlyInAnyOrder(
                        ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                        ErrorCode.GROUP_AUTHORIZATION_FAILED,
                        ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
                        ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                        ErrorCode.SUBJECT_AUTHORIZATION_FAILED);
    }

    @Test
    void aCallerWithoutCredentialsIsAdvisedToSendAHeaderInsteadOfAnOption() {
        Failure anonymous = Failure.unauthenticated("no identity")
                .withRemedy(Failure.Remedy.PROVIDE_CREDENTIALS)
                .withAdvice("pass --security");

        assertThat(WebResponse.refusal(anonymous).body())
                .isEqualTo("no identity; send an Authorization header over HTTPS\n");
    }
}
