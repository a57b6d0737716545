package io.lograft.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.lograft.proto.v1.FetchRequest;
import io.lograft.proto.v1.FetchResponse;
import io.lograft.proto.v1.FetchServiceGrpc;
import io.lograft.proto.v1.FetchedPartition;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class SharedAnswersTest {
    private static final MethodDescriptor<FetchRequest, FetchResponse> FETCH =
            SharedAnswers.of(FetchServiceGrpc.getFetchMethod(), FetchResponse.parser());
    private static final FetchResponse ANSWER = FetchResponse.newBuilder()
            .addPartitions(FetchedPartition.newBuilder().setRecords(ByteString.copyFromUtf8("first")))
            .addPartitions(FetchedPartition.newBuilder().setRecords(ByteString.copyFromUtf8("second")))
            .build();

    private static final class Received extends ByteArrayInputStream implements KnownLength {
        Received(byte[] message) {
            super(message);
        }
    }

    @Test
    void theRecordsOfAnAnswerLieInOneArray() {
        FetchResponse read = FETCH.parseResponse(new Received(ANSWER.toByteArray()));

        assertThat(read).isEqualTo(ANSWER);
        ByteBuffer first = WireBytes.take(read.getPartitions(0).getRecords());
        ByteBuffer second = WireBytes.take(read.getPartitions(1).getRecords());
        assertThat(second.arrayOffset()).isGreaterThan(first.arrayOffset());
        assertThat(second.array()).isSameAs(first.array());
        assertThat(ByteString.copyFrom(second).toStringUtf8()).isEqualTo("second");
    }

    @Test
    void aCompressedAnswerHasNoKnownLength() {
        assertThat(FETCH.parseResponse(new ByteArrayInputStream(ANSWER.toByteArray())))
                .isEqualTo(ANSWER);
    }

    @Test
    void aCutAnswerFailsTheCall() {
        Received cut = new Received(Arrays.copyOf(ANSWER.toByteArray(), 5));

        assertThatThrownBy(() -> FETCH.parseResponse(cut))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("INTERNAL");
    }
}
