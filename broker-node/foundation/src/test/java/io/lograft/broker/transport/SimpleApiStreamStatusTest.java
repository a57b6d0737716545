package io.lograft.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lograft.model.ErrorCode;
import io.lograft.wire.GrpcErrors;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SimpleApiStreamStatusTest {
    @ParameterizedTest
    @CsvSource({
        "NOT_COORDINATOR, UNAVAILABLE",
        "REQUEST_TIMED_OUT, UNAVAILABLE",
        "BUSY, UNAVAILABLE",
        "REBALANCE_IN_PROGRESS, UNAVAILABLE",
        "UNKNOWN_TOPIC, NOT_FOUND",
        "CORRUPT_BATCH, DATA_LOSS",
        "UNAUTHENTICATED, UNAUTHENTICATED",
        "OFFSET_OUT_OF_RANGE, OUT_OF_RANGE"
    })
    void onlyPassingFailuresAreUnavailableAndAllKeepTheirCode(ErrorCode code, Status.Code status) {
        StatusRuntimeException failure = GrpcErrors.exception(code, "why", Map.of("limit", "open-calls"));

        StatusRuntimeException sent = SimpleApiStreamStatus.unified(failure);

        assertThat(sent.getStatus().getCode()).isEqualTo(status);
        assertThat(GrpcErrors.of(sent))
                .isEqualTo(GrpcErrors.of(GrpcErrors.exception(code, "why", Map.of("limit", "open-calls"))));
    }
}
