package io.lograft.client;

import io.lograft.proto.v1.DescribeTopicSettingsRequest;
import io.lograft.proto.v1.DescribeTopicSettingsResponse;
import io.lograft.proto.v1.OperationsServiceGrpc;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Asks for a {@link TopicSettingsDescription}, in as many requests as its topics need. Thread-safe. */
record TopicSettingsCalls(AdminCalls calls) {
    private static final int TOPICS_PER_REQUEST = 1_000;

    TopicSettingsDescription describe(List<String> names) {
        Map<String, TopicSettingsDescription.Topic> topics = new HashMap<>();
        Set<String> restorable = new HashSet<>();
        List<TopicSettingsDescription.Broker> brokers = new ArrayList<>();
        for (int start = 0; start == 0 || start < names.size(); start += TOPICS_PER_REQUEST) {
            DescribeTopicSettingsResponse response = calls.callAndWait(
                    OperationsServiceGrpc.getDescribeTopicSettingsMethod(),
                    DescribeTopicSettingsRequest.newBuilder()
                            .addAllTopics(names.subList(start, Math.min(names.size(), start + TOPICS_PER_REQUEST)))
                            .setIncludeBrokers(brokers.isEmpty())
                            .build());
            response.getTopicsList().forEach(topic -> topics.put(topic.getName(), topic(topic)));
            restorable.addAll(response.getRestorableTopicsList());
            response.getBrokersList().forEach(broker -> brokers.add(broker(broker)));
        }
        return new TopicSettingsDescription(Map.copyOf(topics), Set.copyOf(restorable), List.copyOf(brokers));
    }

    private static TopicSettingsDescription.Topic topic(DescribeTopicSettingsResponse.Topic topic) {
        return new TopicSettingsDescription.Topic(
                Map.copyOf(topic.getSettingsMap()),
                topic.getWantedReplicaCount(),
                ifSet(!topic.getMirror().isEmpty(), topic.getMirror()));
    }

    private static TopicSettingsDescription.Broker broker(DescribeTopicSettingsResponse.Broker broker) {
        Map<String, TopicSettingsDescription.Default> defaults = new HashMap<>();
        broker.getDefaultsMap()
                .forEach((key, one) -> defaults.put(
                        key,
                        new TopicSettingsDescription.Default(
                                ifSet(one.hasValue(), one.getValue()),
                                ifSet(one.hasValueWithoutAllBrokers(), one.getValueWithoutAllBrokers()),
                                one.getIsOwn())));
        return new TopicSettingsDescription.Broker(
                broker.getBrokerId(), Map.copyOf(defaults), Set.copyOf(broker.getOwnKeysList()));
    }

    private static Optional<String> ifSet(boolean isSet, String value) {
        return isSet ? Optional.of(value) : Optional.empty();
    }
}
