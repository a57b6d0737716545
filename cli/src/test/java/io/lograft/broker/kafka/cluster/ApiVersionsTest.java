package io.lograft.broker.kafka.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.kafka.ScriptedQueues;
import io.lograft.broker.kafka.ServedBroker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The first request of a connection, also in forms that Kafka's classes cannot write. */
final class ApiVersionsTest {
    private static final int SELF = FuzzedBroker.SELF.value();

    private final ServedBroker broker = new ServedBroker(new ScriptedQueues());

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aVersionThatIsNotKnownIsAnsweredWithThoseThatAre() {
        EmbeddedChannel client = broker.send(request(99, null, -1));
        int correlationId = ((ByteBuf) client.outboundMessages().peek()).getInt(4);
        ApiVersionsResponseData answer = answer(client, 0);

        assertThat(correlationId).isEqualTo(7);
        assertThat(answer.errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
        assertThat(answer.apiKeys().find(ApiKeys.API_VERSIONS.id).maxVersion()).isEqualTo((short) 5);
    }

    @Test
    void aClientThatNamesThisBrokerOrNoneIsAnsweredAtOnce() {
        broker.allowTransactions();
        for (ApiVersionsResponseData answer : new ApiVersionsResponseData[] {ask(null, -1), ask(clusterId(), SELF)}) {
            assertThat(answer.errorCode()).isZero();
            assertThat(answer.apiKeys()).hasSameSizeAs(broker.served());
        }
    }

    @Test
    void aClientThatMeantAnotherBrokerOrClusterIsSentBackToItsBootstrapServers() {
        assertThat(ask(clusterId(), SELF + 1).errorCode()).isEqualTo(Errors.REBOOTSTRAP_REQUIRED.code());
        assertThat(ask("another", SELF).errorCode()).isEqualTo(Errors.REBOOTSTRAP_REQUIRED.code());
    }

    @Test
    void aRequestThatEndsInTheClusterIdEndsTheConnection() {
        ByteBuf cut = request(5, "another", SELF);
        cut.writerIndex(cut.writerIndex() - 8).setInt(0, cut.readableBytes() - 4);

        assertThat(broker.send(cut).isOpen()).isFalse();
    }

    @Test
    void aBrokerWithoutQueuesAnnouncesNoShareGroups() {
        try (ServedBroker plain = new ServedBroker()) {
            ApiVersionsResponseData answer = (ApiVersionsResponseData) plain.ask(
                    ApiKeys.API_VERSIONS,
                    new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1"));

            assertThat(answer.finalizedFeatures().stream().map(feature -> feature.name()))
                    .contains("group.version")
                    .doesNotContain("share.version");
            assertThat(answer.apiKeys().find(ApiKeys.SHARE_FETCH.id)).isNull();
        }
    }

    @Test
    void theFeaturesOfKafkaAreAnnounced() {
        ApiVersionsResponseData answer = ask(null, -1);

        assertThat(answer.finalizedFeaturesEpoch()).isNotNegative();
        assertThat(answer.finalizedFeatures().stream().map(each -> each.name() + "=" + each.maxVersionLevel()))
                .containsExactly("group.version=1", "metadata.version=25", "share.version=1", "transaction.version=2");
        assertThat(answer.supportedFeatures()).hasSize(4);
        assertThat(answer.apiKeys().find(ApiKeys.END_TXN.id).maxVersion()).isEqualTo((short) 5);
    }

    private String clusterId() {
        return ((DescribeClusterResponseData) broker.ask(ApiKeys.DESCRIBE_CLUSTER, new DescribeClusterRequestData()))
                .clusterId();
    }

    private ApiVersionsResponseData ask(String clusterId, int brokerId) {
        return answer(broker.send(request(5, clusterId, brokerId)), 5);
    }

    private static ApiVersionsResponseData answer(EmbeddedChannel client, int version) {
        return (ApiVersionsResponseData) ServedBroker.answer(client, ApiKeys.API_VERSIONS, (short) version);
    }

    private static ByteBuf request(int version, String clusterId, int brokerId) {
        ByteBuf frame = Unpooled.buffer().writeInt(0);
        // Key, version, correlation id, no client id, no tagged fields.
        frame.writeShort(ApiKeys.API_VERSIONS.id).writeShort(version).writeInt(7);
        frame.writeShort(-1).writeByte(0);
        for (String text : new String[] {"a-client", "1.0", clusterId}) {
            frame.writeByte(text == null ? 0 : text.length() + 1);
            frame.writeCharSequence(text == null ? "" : text, StandardCharsets.US_ASCII);
        }
        frame.writeInt(brokerId).writeByte(0);
        return frame.setInt(0, frame.readableBytes() - 4);
    }
}
