package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.mirror.MirrorChangeOverEvent;
import io.lograft.broker.mirror.MirrorChangeOverEvent.Access;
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
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Reads the end offsets of topics at a mirror's source, and reads or sets their {@code read.only} setting. Use it on
 * the thread that polls the source.
 */
record MirrorSourceTopicAdmin(Mirror mirror, SourceClusterClient source, Collection<String> topics) {
    private static final String READ_ONLY = TopicSettingTable.READ_ONLY.topicKey();

    CompletableFuture<MirrorChangeOverEvent.EndsRead> ends() {
        // In this order, a transaction that begins in between shows as open.
        return view().thenCompose(view -> offsets(view, SourceClusterClient.Edge.LAST_STABLE_OFFSET)
                .thenCompose(stable -> offsets(view, SourceClusterClient.Edge.HIGH_WATERMARK)
                        .thenApply(ends -> new MirrorChangeOverEvent.EndsRead(stable, ends))));
    }

    /** Fails unless each partition has a leader in the view. */
    CompletableFuture<SortedMap<TopicPartition, Long>> offsets(
            SourceClusterMetadata view, SourceClusterClient.Edge edge) {
        Map<Integer, List<TopicPartition>> byLeader = new TreeMap<>();
        for (String topic : topics) {
            int count = view.topics().containsKey(topic)
                    ? view.topics().get(topic).leaders().size()
                    : 1;
            for (int number = 0; number < count; number++) {
                TopicPartition partition = new TopicPartition(topic, number);
                Optional<SourceClusterMetadata.Leader> leader = view.leader(partition);
                if (leader.isEmpty()) {
                    return CompletableFuture.failedFuture(MirrorFailures.ofSource(view.absence(partition)));
                }
                byLeader.computeIfAbsent(leader.get().broker(), first -> new ArrayList<>())
                        .add(partition);
            }
        }
        SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
        return CompletableFuture.allOf(byLeader.entrySet().stream()
                        .map(led -> source.offsets(led.getKey(), led.getValue(), edge)
                                .thenAccept(found -> offsets.putAll(found)))
                        .toArray(CompletableFuture[]::new))
                .thenApply(done -> offsets);
    }

    CompletableFuture<MirrorChangeOverEvent.AccessRead> access() {
        return view().thenCompose(view -> source.settings(view.anyBroker(), topics)
                .thenApply(settings -> {
                    SortedMap<String, Access> access = new TreeMap<>();
                    for (String topic : topics) {
                        boolean exists = view.topics().containsKey(topic)
                                || view.refusals().containsKey(topic);
                        access.put(topic, exists ? access(settings.get(topic)) : Access.NOT_SETTABLE);
                    }
                    return new MirrorChangeOverEvent.AccessRead(access);
                }));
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

    /** Changes the topics one by one, while that is still wanted. Fails on a transient error. */
    CompletableFuture<MirrorChangeOverEvent.Altered> setReadOnly(boolean isReadOnly, BooleanSupplier isWanted) {
        Optional<String> value = isReadOnly ? Optional.of("true") : Optional.empty();
        SortedMap<String, String> refusals = new TreeMap<>();
        return view().thenCompose(view -> {
                    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
                    for (String topic : topics) {
                        done = done.thenCompose(before -> isWanted.getAsBoolean()
                                        ? source.alter(view.anyBroker(), topic, READ_ONLY, value)
                                        : CompletableFuture.failedFuture(
                                                MirrorFailures.ofSource("another command has taken over")))
                                .exceptionally(failure -> {
                                    RequestFailedException cause = MirrorFailures.of(failure);
                                    if (cause.code() != ErrorCode.POLICY_VIOLATION) {
                                        throw cause;
                                    }
                                    refusals.put(topic, cause.getMessage());
                                    return null;
                                });
                    }
                    return done;
                })
                .thenApply(done -> new MirrorChangeOverEvent.Altered(refusals));
    }

    /** Fails if another cluster answers at the source's address. */
    private CompletableFuture<SourceClusterMetadata> view() {
        return source.view(topics).thenApply(view -> view.checkedFor(mirror));
    }
}
