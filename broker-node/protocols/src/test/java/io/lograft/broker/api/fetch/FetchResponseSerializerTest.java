package io.lograft.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.proto.v1.FetchResponse;
import io.lograft.proto.v1.FetchedPartition;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FetchResponseSerializerTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 120, 16_383, 16_384, 3 << 20})
    void theBytesAreThoseOfProtobuf(int recordBytes) {
        FetchedPartition head = FetchedPartition.newBuilder()
                .setPartition(3)
                .setNumber(-1)
                .setLeaderEpoch(7)
                .build();
        List<ByteBuffer> records = List.of(ByteBuffer.allocateDirect(recordBytes - 1), ByteBuffer.wrap(new byte[] {9}));
        FetchResponse expected = FetchResponse.newBuilder()
                .addPartitions(head.toBuilder().setRecords(join(records)))
                .build();

        assertThat(join(FetchResponseSerializer.serialize(head, records, recordBytes)))
                .isEqualTo(expected.toByteString());
    }

    private static ByteString join(List<ByteBuffer> parts) {
        return ByteString.copyFrom(parts.stream()
                .map(part -> ByteString.copyFrom(part.duplicate()))
                .toList());
    }
}
