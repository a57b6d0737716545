package io.lograft.cli.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.LograftException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.Test;

final class KafkaProbeRouteTest {
    private static final String TOPIC = "probe";

    private final List<Integer> closed = new ArrayList<>();
    private int leader = -1;

    @Test
    void aRepeatedWriteGoesToTheNewLeader() {
        try (KafkaProbeRoute route = new KafkaProbeRoute(Broker::new, "cluster", TOPIC, 1, "host:1")) {
            assertWriteMayBeRepeated(route);
            assertThat(closed).as("without a leader it stays").isEmpty();

            leader = 2;
            assertWriteMayBeRepeated(route);

            assertThat(route.write(0, new byte[1])).isEqualTo(7);
        }
        assertThat(closed).containsExactly(1, 2);
    }

    private static void assertWriteMayBeRepeated(KafkaProbeRoute route) {
        assertThatThrownBy(() -> route.write(0, new byte[1]))
                .isInstanceOfSatisfying(
                        LograftException.class,
                        failed -> assertThat(failed.code().isRetriable()).isTrue());
    }

    /** One of two brokers, whose port is its id. */
    private final class Broker implements KafkaProbeRoute.Connection {
        private final int id;

        Broker(String address) {
            id = Integer.parseInt(address.substring("host:".length()));
        }

        @Override
        public AbstractResponse send(AbstractRequest.Builder<?> request) {
            return request.apiKey() == ApiKeys.METADATA ? metadata() : produced();
        }

        private MetadataResponse metadata() {
            MetadataResponseData response = new MetadataResponseData().setClusterId("cluster");
            for (int broker : List.of(1, 2)) {
                response.brokers()
                        .add(new MetadataResponseData.MetadataResponseBroker()
                                .setNodeId(broker)
                                .setHost("host")
                                .setPort(broker));
            }
            response.topics()
                    .add(new MetadataResponseData.MetadataResponseTopic()
                            .setName(TOPIC)
                            .setPartitions(
                                    List.of(new MetadataResponseData.MetadataResponsePartition().setLeaderId(leader))));
            return new MetadataResponse(response, ApiKeys.METADATA.latestVersion());
        }

        private ProduceResponse produced() {
            ProduceResponseData response = new ProduceResponseData();
            response.responses()
                    .add(new ProduceResponseData.TopicProduceResponse()
                            .setName(TOPIC)
                            .setPartitionResponses(List.of(new ProduceResponseData.PartitionProduceResponse()
                                    .setBaseOffset(7)
                                    .setErrorCode(
                                            (id == leader ? Errors.NONE : Errors.NOT_LEADER_OR_FOLLOWER).code()))));
            return new ProduceResponse(response);
        }

        @Override
        public void close() {
            closed.add(id);
        }
    }
}
