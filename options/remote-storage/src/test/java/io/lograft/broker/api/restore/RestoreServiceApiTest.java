package io.lograft.broker.api.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.model.ErrorCode;
import io.lograft.wire.GrpcErrors;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the limit on concurrent restore calls. */
final class RestoreServiceApiTest {

    private final List<ErrorCode> errors = new ArrayList<>();
    private final StreamObserver<String> client = new StreamObserver<>() {
        @Override
        public void onNext(String response) {}

        @Override
        public void onError(Throwable error) {
            errors.add(GrpcErrors.of(error).code());
        }

        @Override
        public void onCompleted() {}
    };

    @Test
    void aCallThatThrowsReleasesItsPermit() {
        RestoreServiceApi api = new RestoreServiceApi(null, null, null, null);

        for (int call = 0; call <= RestoreServiceApi.CALLS_MAX; call++) {
            api.serve(client, () -> {
                throw new RequestFailedException(ErrorCode.INVALID_REQUEST, "bad name");
            });
        }

        assertThat(errors).hasSize(RestoreServiceApi.CALLS_MAX + 1).containsOnly(ErrorCode.INVALID_REQUEST);
    }
}
