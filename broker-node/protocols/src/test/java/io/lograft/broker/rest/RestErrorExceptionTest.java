package io.lograft.broker.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.core.produce.NamedProducerFailureTracker;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import org.junit.jupiter.api.Test;

/** The REST API words each remedy for users of HTTP. */
final class RestErrorExceptionTest {
    @Test
    void advisesToRepeatTheRequestOfAStoppedProducer() {
        Failure stop = NamedProducerFailureTracker.explain(new Failure(ErrorCode.BUSY, "full"), "orders-0", 7);
        String facts = "full; all records of orders-0 from sequence 7 on have failed: ";

        assertThat(stop.message()).isEqualTo(facts + "send them again with another producer or stream");
        assertThat(new RestErrorException(stop).message())
                .isEqualTo(facts + "repeat the same request once the cause is gone");
    }

    @Test
    void advisesAHeaderInsteadOfAnOption() {
        Failure anonymous = Failure.unauthenticated("no identity")
                .withRemedy(Failure.Remedy.PROVIDE_CREDENTIALS)
                .withAdvice("pass --security");

        assertThat(new RestErrorException(anonymous).message())
                .isEqualTo("no identity; send an Authorization header over HTTPS");
    }
}
