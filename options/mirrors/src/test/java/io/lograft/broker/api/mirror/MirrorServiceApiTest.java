package io.lograft.broker.api.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.lograft.model.ErrorCode;
import io.lograft.wire.GrpcErrors;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MirrorServiceApiTest {
    @Test
    void aCallThatAnErrorEndsIsAnswered() {
        CompletableFuture<ErrorCode> answer = new CompletableFuture<>();
        StreamObserver<String> client = new StreamObserver<>() {
            @Override
            public void onNext(String value) {}

            @Override
            public void onError(Throwable failure) {
                answer.complete(GrpcErrors.of(failure).code());
            }

            @Override
            public void onCompleted() {}
        };

        new MirrorServiceApi(null, null).serve(client, () -> {
            throw new NoClassDefFoundError("org/ietf/jgss/GSSException");
        });

        assertThat(answer).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(ErrorCode.INTERNAL);
    }
}
