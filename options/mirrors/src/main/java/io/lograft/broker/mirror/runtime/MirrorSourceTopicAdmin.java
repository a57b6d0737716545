package io.lograft.broker.mirror.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.mirror.ChangeOverActions;
import io.lograft.broker.mirror.ChangeOverActions.Access;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.broker.service.MirrorStateAsTopicSettings;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Reads the end offsets of topics at a mirror's source, and reads or sets their {@code read.only} setting. For the
 * task of a loop that polls the source.
 */
record MirrorSourceTopicAdmin(Mirror mirror, SourceClusterClient source, Collection<String> topics) {
    private static final String READ_ONLY = TopicSettingTable.READ_ONLY.topicKey();

    ChangeOverActions.SourceEnds ends() {
        SourceClusterMetadata view = view();
        // In this order, a transaction that begins in between shows as open.
        SortedMap<TopicPartition, Long> stable = offsets(view, SourceClusterClient.Edge.LAST_STABLE_OFFSET);
        return new ChangeOverActions.SourceEnds(stable, offsets(view, SourceClusterClient.Edge.HIGH_WATERMARK));
    }

    /** Throws unless each partition has a leader in the view. */
    SortedMap<TopicPartition, Long> offsets(SourceClusterMetadata view, SourceClusterClient.Edge edge) {
        Map<Integer, List<TopicPartition>> byLeader = byLeader(view);
        SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
        await(Futures.byKey(byLeader.keySet(), leader -> source.offsets(leader, byLeader.get(leader), edge)))
                .values()
                .forEach(found -> offsets.putAll(found));
        return offsets;
    }

    List<SourceClusterClient.Producer> producers(SourceClusterMetadata view) {
        List<SourceClusterClient.Producer> producers = new ArrayList<>();
        byLeader(view).forEach((leader, led) -> producers.addAll(await(source.producers(leader, led))));
        return producers;
    }

    private Map<Integer, List<TopicPartition>> byLeader(SourceClusterMetadata view) {
        Map<Integer, List<TopicPartition>> byLeader = new TreeMap<>();
        for (String topic : topics) {
            int count = view.topics().containsKey(topic)
                    ? view.topics().get(topic).leaders().size()
                    : 1;
            for (int number = 0; number < count; number++) {
                TopicPartition partition = new TopicPartition(topic, number);
                Optional<SourceClusterMetadata.Leader> leader = view.leader(partition);
                if (leader.isEmpty()) {
                    throw MirrorFailures.ofSource(view.absence(partition));
                }
                byLeader.computeIfAbsent(leader.get().broker(), first -> new ArrayList<>())
                        .add(partition);
            }
        }
        return byLeader;
    }

    SortedMap<String, Access> access() {
        SourceClusterMetadata view = view();
        Map<String, SourceClusterClient.Settings> settings = await(source.settings(view.anyBroker(), topics));
        SortedMap<String, Access> access = new TreeMap<>();
        for (String topic : topics) {
            boolean exists = view.topics().containsKey(topic) || view.refusals().containsKey(topic);
            access.put(topic, exists ? access(settings.get(topic)) : Access.NOT_SETTABLE);
        }
        return access;
    }

    private static Access access(SourceClusterClient.Settings settings) {
        if (!settings.refusal().isEmpty()) {
            return Access.UNKNOWN;
        }
        boolean isMirrored = MirrorStateAsTopicSettings.parse(TopicLink.Origin.NO_ID, settings.values())
                .filter(TopicLink::isReadOnly)
                .isPresent();
        if (isMirrored || !settings.values().containsKey(READ_ONLY)) {
            return Access.NOT_SETTABLE;
        }
        return Boolean.parseBoolean(settings.values().get(READ_ONLY)) ? Access.READ_ONLY : Access.WRITABLE;
    }

    /** Changes the topics one by one, while that is still wanted. Returns the permanent refusals, and throws others. */
    SortedMap<String, String> setReadOnly(boolean isReadOnly, BooleanSupplier isWanted) {
        Optional<String> value = isReadOnly ? Optional.of("true") : Optional.empty();
        SortedMap<String, String> refusals = new TreeMap<>();
        SourceClusterMetadata view = view();
        for (String topic : topics) {
            if (!isWanted.getAsBoolean()) {
                throw MirrorFailures.ofSource("another command has taken over");
            }
            try {
                await(source.alter(view.anyBroker(), topic, READ_ONLY, value));
            } catch (RequestFailedException refusal) {
                if (refusal.code() != ErrorCode.POLICY_VIOLATION) {
                    throw refusal;
                }
                refusals.put(topic, refusal.getMessage());
            }
        }
        return refusals;
    }

    /** Throws if another cluster answers at the source's address. */
    private SourceClusterMetadata view() {
        return await(source.view(topics)).checkedFor(mirror);
    }
}
