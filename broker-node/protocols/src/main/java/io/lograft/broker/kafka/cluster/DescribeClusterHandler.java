package io.lograft.broker.kafka.cluster;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.metadata.image.BrokerImage;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.protocol.Errors;

/** Handles Kafka's DescribeCluster request, which lists the brokers. */
public final class DescribeClusterHandler implements KafkaRequestHandler {
    private static final byte BROKERS = 1;

    private final KafkaMetadataView cluster;

    public DescribeClusterHandler(KafkaMetadataView cluster) {
        this.cluster = cluster;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        DescribeClusterRequestData request = call.request();
        int listener = call.connection().listener();
        DescribeClusterResponseData response = new DescribeClusterResponseData()
                .setClusterId(cluster.image().clusterId())
                .setControllerId(cluster.state()
                        .controller()
                        .filter(cluster.brokers(listener).keySet()::contains)
                        .orElse(cluster.self())
                        .value());
        if (request.endpointType() != BROKERS) {
            call.respond(response.setErrorCode(Errors.UNSUPPORTED_ENDPOINT_TYPE.code())
                    .setErrorMessage("every process here is a broker"));
            return;
        }
        for (BrokerImage broker : cluster.image().brokers().values()) {
            if (broker.isLive() || request.includeFencedBrokers()) {
                cluster.address(broker.id(), listener)
                        .ifPresent(address -> response.brokers()
                                .add(new DescribeClusterBroker()
                                        .setBrokerId(broker.id().value())
                                        .setHost(address.host())
                                        .setPort(address.port())
                                        .setRack(cluster.rack(broker.id()))
                                        .setIsFenced(broker.fenced())));
            }
        }
        call.respond(response);
    }
}
