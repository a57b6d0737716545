package io.lograft.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.proto.v1.BrokerEndpoint;
import io.lograft.proto.v1.WatchMetadataResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class MetadataUpdateProtoDecoderTest {
    private final WatchMetadataResponse.Builder message = WatchMetadataResponse.newBuilder();

    private void addSick(int id, String kind, String stage) {
        message.addBrokersBuilder()
                .setEndpoint(BrokerEndpoint.newBuilder().setBrokerId(id))
                .addSicknessesBuilder()
                .setKind(kind)
                .setStage(stage);
    }

    private List<Integer> asked() {
        Map<Integer, ClientMetadataSnapshot.Broker> brokers =
                MetadataUpdateProtoDecoder.update(message.build()).brokers().stream()
                        .collect(Collectors.toMap(ClientMetadataSnapshot.Broker::id, broker -> broker));
        return new ClientMetadataSnapshot("c", 1, 1, brokers, Map.of()).responsiveBrokers();
    }

    @Test
    void aQuestionToAllSkipsABlockedBrokerUnlessItIsTheLast() {
        addSick(1, "stalled-loop", "excluded");
        assertThat(asked()).containsExactly(1);

        addSick(2, "stalled-loop", "advised");
        addSick(3, "hung-disk", "excluded");
        assertThat(asked()).containsExactlyInAnyOrder(2, 3);
    }
}
