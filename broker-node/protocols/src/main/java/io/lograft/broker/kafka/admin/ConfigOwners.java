package io.lograft.broker.kafka.admin;

import io.lograft.broker.kafka.connection.Call;
import io.lograft.broker.kafka.connection.RequestHandler;
import io.lograft.broker.kafka.mapping.KafkaCluster;
import io.lograft.broker.kafka.mapping.KafkaFields;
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
public final class ConfigOwners implements RequestHandler {
    private final KafkaCluster cluster;

    public ConfigOwners(KafkaCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void handle(Call call) {
        ListConfigResourcesRequestData request = call.request();
        // The first version asks for settings of clients' metrics alone, which do not exist here.
        List<Byte> types = call.version() == 0
                ? List.of()
                : request.resourceTypes().isEmpty()
                        ? List.of(KafkaFields.TOPIC_CONFIG, KafkaFields.BROKER_CONFIG, KafkaFields.GROUP_CONFIG)
                        : request.resourceTypes().stream().distinct().toList();
        ListConfigResourcesResponseData response = new ListConfigResourcesResponseData();
        for (byte type : types) {
            names(type)
                    .forEach(name -> response.configResources()
                            .add(new ConfigResource().setResourceType(type).setResourceName(name)));
        }
        call.answer(response);
    }

    private List<String> names(byte type) {
        return switch (type) {
            case KafkaFields.TOPIC_CONFIG ->
                cluster.image().topics().stream().map(TopicImage::name).toList();
            case KafkaFields.BROKER_CONFIG ->
                cluster.image().brokers().keySet().stream()
                        .map(Object::toString)
                        .toList();
            case KafkaFields.GROUP_CONFIG ->
                cluster.image().settingsOwners().stream()
                        .filter(owner -> owner.kind() == SettingsOwner.Kind.GROUP)
                        .map(SettingsOwner::name)
                        .toList();
            default -> List.of();
        };
    }
}
