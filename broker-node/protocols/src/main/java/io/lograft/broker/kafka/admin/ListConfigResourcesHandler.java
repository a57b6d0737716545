package io.lograft.broker.kafka.admin;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.TopicImage;
import java.util.List;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData.ConfigResource;

/**
 * Handles Kafka's ListConfigResources request. Lists all topics and brokers, and the groups that have a config
 * override.
 */
public final class ListConfigResourcesHandler implements KafkaRequestHandler {
    private final KafkaMetadataView cluster;

    public ListConfigResourcesHandler(KafkaMetadataView cluster) {
        this.cluster = cluster;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        ListConfigResourcesRequestData request = call.request();
        // The first version asks for settings of clients' metrics alone, which do not exist here.
        List<Byte> types = call.version() == 0
                ? List.of()
                : request.resourceTypes().isEmpty()
                        ? List.of(
                                KafkaProtocolConstants.TOPIC_CONFIG,
                                KafkaProtocolConstants.BROKER_CONFIG,
                                KafkaProtocolConstants.GROUP_CONFIG)
                        : request.resourceTypes().stream().distinct().toList();
        ListConfigResourcesResponseData response = new ListConfigResourcesResponseData();
        for (byte type : types) {
            names(type)
                    .forEach(name -> response.configResources()
                            .add(new ConfigResource().setResourceType(type).setResourceName(name)));
        }
        call.respond(response);
    }

    private List<String> names(byte type) {
        return switch (type) {
            case KafkaProtocolConstants.TOPIC_CONFIG ->
                cluster.image().topics().stream().map(TopicImage::name).toList();
            case KafkaProtocolConstants.BROKER_CONFIG ->
                cluster.image().brokers().keySet().stream()
                        .map(Object::toString)
                        .toList();
            case KafkaProtocolConstants.GROUP_CONFIG ->
                cluster.image().settingsOwners().stream()
                        .filter(owner -> owner.kind() == SettingsOwner.Kind.GROUP)
                        .map(SettingsOwner::name)
                        .toList();
            default -> List.of();
        };
    }
}
