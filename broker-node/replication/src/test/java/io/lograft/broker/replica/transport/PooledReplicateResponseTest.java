package io.lograft.broker.replica.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.KnownLength;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.ReplicaAppend;
import io.lograft.proto.v1.ReplicateResponse;
import io.lograft.wire.WireBytes;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PooledReplicateResponseTest {
    private static final String LARGE = "x".repeat(PooledReplicateResponse.POOLED_BYTES_MIN);

    private final UnpooledByteBufAllocator pool = new UnpooledByteBufAllocator(false);
    private final List<String> batches = new ArrayList<>();
    private final List<Runnable> unhandled = new ArrayList<>();

    private static final class Received extends ByteArrayInputStream implements KnownLength {
        Received(byte[] message) {
            super(message);
        }
    }

    private static ReplicaAppend append(String records) {
        return ReplicaAppend.newBuilder()
                .setTopicId(WireBytes.topicId(new TopicId(1, 2)))
                .setRecords(ByteString.copyFromUtf8(records))
                .build();
    }

    private static byte[] message(ReplicaAppend... appends) {
        return ReplicateResponse.newBuilder()
                .addAllAppends(List.of(appends))
                .build()
                .toByteArray();
    }

    private PooledReplicateResponse read(InputStream message) {
        return PooledReplicateResponse.method(pool).parseResponse(message);
    }

    private boolean take(PartitionId partition, ReplicaEvent event, Runnable afterwards) {
        ByteBuffer payload = (ByteBuffer) ((ReplicaEvent.AppendReceived) event).payload();
        batches.add(StandardCharsets.UTF_8.decode(payload).toString());
        unhandled.add(afterwards);
        return true;
    }

    private long lentBytes() {
        return pool.metric().usedHeapMemory();
    }

    @Test
    void theMemoryGoesBackWhenTheLastReplicaHasHandledItsEvent() {
        read(new Received(message(append(LARGE), append("second")))).deliver(1, this::take);
        assertThat(batches).containsExactly(LARGE, "second");

        unhandled.getLast().run();
        assertThat(lentBytes()).isPositive();
        unhandled.getFirst().run();
        assertThat(lentBytes()).isZero();
    }

    @Test
    void smallMessagesTakeNothingFromThePool() {
        read(new Received(message())).discard();
        read(new Received(message(append("first")))).deliver(1, this::take);

        assertThat(batches).containsExactly("first");
        assertThat(lentBytes()).isZero();
    }

    @Test
    void aMessageThatEndsItsStreamKeepsNoMemory() {
        PooledReplicateResponse message =
                read(new Received(message(append(LARGE), ReplicaAppend.getDefaultInstance())));
        assertThatIllegalArgumentException().isThrownBy(() -> message.deliver(1, this::take));
        assertThat(lentBytes()).isPositive();
        unhandled.getFirst().run();
        assertThat(lentBytes()).isZero();
    }

    @Test
    void aCutMessageFailsTheCallAndKeepsNoMemory() {
        Received cut = new Received(Arrays.copyOf(message(append(LARGE)), LARGE.length()));
        assertThatThrownBy(() -> read(cut)).hasMessageContaining("INTERNAL");
        assertThat(lentBytes()).isZero();
    }

    @Test
    void aCompressedMessageHasNoKnownLength() {
        read(new ByteArrayInputStream(message(append("first")))).deliver(1, this::take);
        assertThat(batches).containsExactly("first");
    }
}
