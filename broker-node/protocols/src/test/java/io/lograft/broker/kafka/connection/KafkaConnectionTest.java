package io.lograft.broker.kafka.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.BlockedUser;
import io.lograft.access.Quota;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.broker.access.login.CredentialAuthenticator;
import io.lograft.broker.access.login.SaslMechanisms;
import io.lograft.broker.budget.HeapAccount;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.metadata.image.ClusterImage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Frames and the order of answers, without a network. */
final class KafkaConnectionTest {
    private static final int FRAME_BYTES_MAX = 10_000;
    private static final int SMALL_SHARE_BYTES = 2_000;

    private final List<KafkaRequestContext> begun = new ArrayList<>();
    private final KafkaRequestMemoryPool memory = new KafkaRequestMemoryPool(8 * SMALL_SHARE_BYTES, HeapAccount.NONE);
    private long nowMs;
    private final UnservedRequestTracker unserved = new UnservedRequestTracker(() -> nowMs);

    private EmbeddedChannel connect() {
        return connect("anybody");
    }

    private EmbeddedChannel connect(String user) {
        KafkaRequestMemoryPool.Frames frames = framesOf(user);
        KafkaFrameDecoder decoder = new KafkaFrameDecoder(frames, () -> FRAME_BYTES_MAX, () -> false);
        return new EmbeddedChannel(decoder, new KafkaConnection(begun::add, frames, decoder, 0, anybody()));
    }

    private KafkaRequestMemoryPool.Frames framesOf(String user) {
        return memory.open(() -> new Tenant(user), unserved);
    }

    private static ByteBuf request(ApiKeys api, int version, int correlationId, ApiMessage request) {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(api.id)
                .setRequestApiVersion((short) version)
                .setCorrelationId(correlationId)
                .setClientId("test");
        ObjectSerializationCache cache = new ObjectSerializationCache();
        short headerVersion = api.requestHeaderVersion((short) version);
        int size = header.size(cache, headerVersion) + request.size(cache, (short) version);
        ByteBuffer frame = ByteBuffer.allocate(4 + size).putInt(size);
        ByteBufferAccessor fields = new ByteBufferAccessor(frame);
        header.write(fields, cache, headerVersion);
        request.write(fields, cache, (short) version);
        return Unpooled.wrappedBuffer(frame.flip());
    }

    private static ByteBuf heartbeat(int correlationId) {
        return request(
                ApiKeys.HEARTBEAT,
                3,
                correlationId,
                new HeartbeatRequestData().setGroupId("g").setMemberId("m"));
    }

    private static ByteBuf produce(int correlationId) {
        return request(ApiKeys.PRODUCE, 9, correlationId, new ProduceRequestData().setAcks((short) -1));
    }

    private static ByteBuf produce(int correlationId, int bytes) {
        ByteBuf padded = Unpooled.buffer(4 + bytes).writeBytes(produce(correlationId));
        return padded.setInt(0, bytes).writerIndex(padded.capacity());
    }

    /** Correlation ids of what has been sent to the client. */
    private static List<Integer> answered(EmbeddedChannel channel) {
        channel.runPendingTasks();
        List<Integer> ids = new ArrayList<>();
        for (ByteBuf answer = channel.readOutbound(); answer != null; answer = channel.readOutbound()) {
            ids.add(answer.getInt(4));
            assertThat(answer.getInt(0)).isEqualTo(answer.readableBytes() - 4);
            answer.release();
        }
        return ids;
    }

    @Test
    void producedBatchesOverlapAndTheirAnswersKeepTheOrderOfTheRequests() {
        EmbeddedChannel channel = connect();
        channel.writeInbound(produce(1), produce(2), heartbeat(3), produce(4));
        assertThat(begun).extracting(KafkaRequestContext::correlationId).containsExactly(1, 2);

        begun.get(1).respond(new ProduceResponseData());
        assertThat(answered(channel)).isEmpty();
        begun.get(0).respond(new ProduceResponseData());
        assertThat(answered(channel)).containsExactly(1, 2);

        assertThat(begun).extracting(KafkaRequestContext::correlationId).containsExactly(1, 2, 3);
        begun.get(2).respond(new HeartbeatResponseData());
        assertThat(answered(channel)).containsExactly(3);
        assertThat(begun).hasSize(4);
    }

    /** A consumer that closes in a hurry commits, leaves its group, and does not stay for the answers. */
    @Test
    void queuedRequestsStillRunAfterTheClientDisconnects() {
        EmbeddedChannel channel = connect();
        channel.writeInbound(heartbeat(1), heartbeat(2), heartbeat(3));
        assertThat(begun).extracting(KafkaRequestContext::correlationId).containsExactly(1);
        channel.close();
        assertThat(begun).extracting(KafkaRequestContext::correlationId).containsExactly(1, 2, 3);
        begun.forEach(call -> call.respond(new HeartbeatResponseData()));
        assertThat(answered(channel)).isEmpty();
    }

    @Test
    void requestsOfAMutedClientStillRunAfterItDisconnects() {
        EmbeddedChannel channel = connect();
        channel.pipeline().get(KafkaFrameDecoder.class).mute(true);
        channel.writeInbound(heartbeat(1), heartbeat(2));
        assertThat(begun).isEmpty();
        channel.close();
        assertThat(begun).extracting(KafkaRequestContext::correlationId).containsExactly(1, 2);
    }

    @Test
    void aRequestWithoutAResponseDoesNotBlockTheNext() {
        EmbeddedChannel channel = connect();
        channel.writeInbound(produce(1), heartbeat(2));
        begun.getFirst().end();
        assertThat(answered(channel)).isEmpty();
        begun.get(1).respond(new HeartbeatResponseData());
        assertThat(answered(channel)).containsExactly(2);
    }

    @Test
    void framesAreFoundHoweverTheBytesAreCut() {
        EmbeddedChannel channel = connect();
        ByteBuf two = Unpooled.wrappedBuffer(heartbeat(1), heartbeat(2));
        while (two.isReadable()) {
            channel.writeInbound(two.readRetainedSlice(1));
        }
        two.release();
        begun.getFirst().respond(new HeartbeatResponseData());
        assertThat(answered(channel)).containsExactly(1);
        assertThat(begun).extracting(KafkaRequestContext::correlationId).containsExactly(1, 2);
    }

    @Test
    void aConnectionWaitsForMemoryWhileOthersHaveIt() {
        KafkaRequestMemoryPool.Frames others = framesOf("anybody");
        assertThat(others.take(SMALL_SHARE_BYTES, () -> {})).isTrue();
        EmbeddedChannel channel = connect();
        channel.writeInbound(heartbeat(1), heartbeat(2));
        assertThat(begun).isEmpty();
        assertThat(channel.config().isAutoRead()).isFalse();

        others.release(SMALL_SHARE_BYTES);
        channel.runPendingTasks();
        assertThat(begun).extracting(KafkaRequestContext::correlationId).containsExactly(1);
        assertThat(channel.config().isAutoRead()).isTrue();
        channel.close();
        channel.runPendingTasks();
        assertThat(others.take(SMALL_SHARE_BYTES, () -> {})).isTrue();
        assertThat(framesOf("other").take(SMALL_SHARE_BYTES / 4, () -> {}))
                .as("all of it is free again")
                .isTrue();
    }

    @Test
    void aWaitForMemoryIsReportedUnlessTheUsersOwnShareIsItsCause() {
        KafkaRequestMemoryPool.Frames greedy = framesOf("greedy");
        assertThat(greedy.take(SMALL_SHARE_BYTES, () -> {})).isTrue();
        connect("greedy").writeInbound(heartbeat(1));
        nowMs += 20_000;
        assertThat(unserved.unserved()).isEmpty();

        EmbeddedChannel other = connect("other");
        other.writeInbound(Unpooled.copyInt(SMALL_SHARE_BYTES / 2));
        nowMs += 20_000;
        assertThat(unserved.unserved())
                .extracting(UnservedRequestTracker.Unserved::durationMs)
                .containsExactly(20_000L);

        greedy.release(SMALL_SHARE_BYTES);
        other.runPendingTasks();
        assertThat(unserved.unserved()).isEmpty();
    }

    @Test
    void framesThatOneUserAnnouncesHoldUpNoOtherUser() {
        for (int i = 0; i < 50; i++) {
            connect("greedy").writeInbound(Unpooled.copyInt(SMALL_SHARE_BYTES / 20));
        }
        connect("greedy").writeInbound(heartbeat(1));
        connect("other").writeInbound(heartbeat(2));
        assertThat(begun).extracting(KafkaRequestContext::correlationId).containsExactly(2);
    }

    @Test
    void aConnectionCountsForItsAddressUntilItSignsIn() {
        KafkaAuthenticator authenticator = anybody();
        assertThat(authenticator.tenant()).isEqualTo(Tenant.at(authenticator.host()));
        authenticator.encrypted(host -> TestAccess.user("alice"));
        assertThat(authenticator.tenant()).isEqualTo(new Tenant("User:alice"));
    }

    @ParameterizedTest
    @CsvSource({
        "a TLS handshake, 16030102000100",
        "HTTP, 474554202f20485454502f312e31",
        "HTTP/2, 505249202a20485454502f322e30",
        "less than a header, 000000020001",
        "nothing, 00000000",
        "2 GiB, 7fffffff",
        "a negative size, ffffffff",
        "request 999, 0000000803e7000000000001",
        "Produce 1, 000000080000000100000001",
        "Metadata 99, 000000080003006300000001",
        "a heartbeat that ends early, 00000008000c000000000001",
    })
    void aMalformedRequestClosesTheConnection(String what, String bytes) {
        EmbeddedChannel channel = connect();
        channel.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(bytes)));
        assertThat(channel.isOpen()).as(what).isFalse();
        assertThat(begun).isEmpty();
    }

    @Test
    void aCallIsOverWithItsAnswerOrItsConnection() {
        EmbeddedChannel channel = connect();
        channel.writeInbound(heartbeat(1), heartbeat(2));
        begun.getFirst().respond(new HeartbeatResponseData());
        assertThat(answered(channel)).containsExactly(1);
        assertThat(begun.getFirst().finished()).isDone();
        assertThat(begun.getLast().finished()).isNotDone();
        channel.close();
        assertThat(begun.getLast().finished()).isDone();
    }

    @Test
    void aFrameThatComesDropByDropEndsItsConnection() {
        EmbeddedChannel dripping = connect();
        EmbeddedChannel busy = connect();
        ByteBuf slow = heartbeat(1);
        ByteBuf many = Unpooled.wrappedBuffer(heartbeat(1), heartbeat(2), heartbeat(3));
        for (int check = 0; check < 2; check++) {
            dripping.writeInbound(slow.readRetainedSlice(5));
            busy.writeInbound(many.readRetainedSlice(slow.capacity() + 5));
            for (EmbeddedChannel channel : List.of(dripping, busy)) {
                channel.advanceTimeBy(KafkaFrameDecoder.UNFINISHED_SECONDS, TimeUnit.SECONDS);
                channel.runPendingTasks();
            }
        }
        assertThat(dripping.isOpen()).isFalse();
        assertThat(busy.isOpen()).as("within another frame at each check").isTrue();
    }

    @Test
    void framesThatWaitHoldUpNoSmallerOnes() {
        assertThat(framesOf("anybody").take(50 << 20, () -> {})).isTrue();
        assertThat(framesOf("anybody").take(50 << 20, () -> {})).isFalse();
        assertThat(framesOf("anybody").take(1 << 20, () -> {})).isTrue();
        assertThat(framesOf("anybody").take(1 << 20, () -> {})).isFalse();
        connect().writeInbound(heartbeat(1));
        assertThat(begun).hasSize(1);
    }

    @Test
    void aProducerIsNotReadWhileManyOfItsBytesWait() {
        EmbeddedChannel channel = connectWithPlenty();
        while (channel.config().isAutoRead()) {
            channel.writeInbound(produce(begun.size(), 1 << 20));
        }
        assertThat(begun).hasSize(8);
        begun.getFirst().respond(new ProduceResponseData());
        assertThat(answered(channel)).containsExactly(0);
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    /** With acks=0 a producer closes right after its last request. */
    @Test
    void waitingRequestsOfAClientThatWentAreServedOnce() {
        EmbeddedChannel channel = connect();
        channel.writeInbound(heartbeat(1), produce(2));
        assertThat(begun).hasSize(1);
        channel.close();
        assertThat(begun).extracting(KafkaRequestContext::correlationId).containsExactly(1, 2);
    }

    /** The second fetch would change the connection's session under the first one, which still waits for records. */
    @Test
    void aWaitingFetchOfAClientThatWentIsDropped() {
        EmbeddedChannel channel = connect();
        channel.writeInbound(
                request(ApiKeys.FETCH, 12, 1, new FetchRequestData()),
                request(ApiKeys.FETCH, 12, 2, new FetchRequestData()),
                heartbeat(3));
        channel.close();
        assertThat(begun).extracting(KafkaRequestContext::correlationId).containsExactly(1, 3);
    }

    @Test
    void aClosedConnectionGivesUpItsTurnForMemory() {
        assertThat(framesOf("first").take(SMALL_SHARE_BYTES / 2, () -> {})).isTrue();
        EmbeddedChannel waiting = connect("second");
        waiting.writeInbound(Unpooled.buffer().writeInt(SMALL_SHARE_BYTES));
        List<String> granted = new ArrayList<>();
        assertThat(framesOf("third").take(100, () -> granted.add("third"))).isFalse();

        waiting.close();

        assertThat(granted).containsExactly("third");
    }

    private EmbeddedChannel connectWithPlenty() {
        KafkaRequestMemoryPool.Frames plenty =
                new KafkaRequestMemoryPool(1 << 30, HeapAccount.NONE).open(() -> new Tenant("anybody"), unserved);
        KafkaFrameDecoder decoder = new KafkaFrameDecoder(plenty, () -> 1 << 20, () -> false);
        return new EmbeddedChannel(decoder, new KafkaConnection(begun::add, plenty, decoder, 0, anybody()));
    }

    private static KafkaAuthenticator anybody() {
        return new KafkaAuthenticator(
                new SaslMechanisms(TestAccess.logins(SecurityMode.OPEN, ClusterImage::empty)),
                0,
                new EmbeddedChannel());
    }

    @Test
    void aWrongPasswordIsAnsweredOnlyAfterTheDelay() {
        Queue<Runnable> delayed = new ArrayDeque<>();
        TestAccess access = new TestAccess(SecurityMode.OPTIONAL);
        access.put(new BlockedUser("somebody"));
        EmbeddedChannel channel = new EmbeddedChannel();
        KafkaAuthenticator authenticator = new KafkaAuthenticator(
                new SaslMechanisms(new CredentialAuthenticator(
                        access.authorizer, Optional.empty(), Runnable::run, Runnable::run, delayed::add)),
                0,
                channel);
        authenticator.encrypted(CallerIdentity::anonymous);
        KafkaRequestMemoryPool.Frames frames = framesOf("anybody");
        KafkaFrameDecoder decoder = new KafkaFrameDecoder(frames, () -> FRAME_BYTES_MAX, () -> false);
        channel.pipeline().addLast(decoder, new KafkaConnection(begun::add, frames, decoder, 0, authenticator));
        channel.writeInbound(
                request(ApiKeys.SASL_HANDSHAKE, 1, 1, new SaslHandshakeRequestData().setMechanism("PLAIN")));
        authenticator.handshake(begun.getLast());
        assertThat(answered(channel)).containsExactly(1);

        byte[] password = "\0alice\0wrong".getBytes(StandardCharsets.UTF_8);
        channel.writeInbound(
                request(ApiKeys.SASL_AUTHENTICATE, 1, 2, new SaslAuthenticateRequestData().setAuthBytes(password)));
        authenticator.authenticate(begun.getLast());
        channel.runPendingTasks();
        assertThat(answered(channel)).isEmpty();
        assertThat(channel.isOpen()).isTrue();

        delayed.remove().run();
        channel.runPendingTasks();
        assertThat(answered(channel)).containsExactly(2);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aProducerDoesNotPassItsQuotaByReconnecting() {
        EmbeddedChannel channel = connectInDebt(new TestAccess(SecurityMode.OPEN));
        channel.writeInbound(produce(1), heartbeat(2));
        channel.close();
        assertThat(begun).extracting(KafkaRequestContext::correlationId).containsExactly(2);
    }

    @Test
    void withoutRoomToWaitACallIsServedAndItsConnectionWaits() {
        TestAccess access = new TestAccess(SecurityMode.OPEN);
        access.authorizer.heldBytes().drainPermits();
        EmbeddedChannel channel = connectInDebt(access);
        channel.writeInbound(Unpooled.wrappedBuffer(produce(1), produce(2)));
        assertThat(begun).hasSize(1);
        begun.getFirst().respond(new ProduceResponseData());
        assertThat(answered(channel)).containsExactly(1);
        assertThat(channel.config().isAutoRead()).isFalse();

        access.pass(60_000);
        channel.advanceTimeBy(1, TimeUnit.SECONDS);
        channel.runPendingTasks();
        assertThat(begun).hasSize(2);
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    private EmbeddedChannel connectInDebt(TestAccess access) {
        access.put(new Quota(new Quota.Owner("", "test"), Quota.Kind.PRODUCER_BYTE_RATE, 100));
        access.caller("any", "test").charge(Quota.Kind.PRODUCER_BYTE_RATE, 1_000);
        KafkaRequestMemoryPool.Frames frames = framesOf("anybody");
        KafkaFrameDecoder decoder = new KafkaFrameDecoder(frames, () -> FRAME_BYTES_MAX, () -> false);
        KafkaAuthenticator authenticator = new KafkaAuthenticator(
                new SaslMechanisms(
                        new CredentialAuthenticator(access.authorizer, Optional.empty(), Runnable::run, Runnable::run)),
                0,
                new EmbeddedChannel());
        return new EmbeddedChannel(decoder, new KafkaConnection(begun::add, frames, decoder, 0, authenticator));
    }
}
