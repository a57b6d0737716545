package io.lograft.broker.sim.combined;

import io.lograft.access.AccessEntry;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirrorFetchResult;
import io.lograft.broker.mirror.MirrorPartitionCore;
import io.lograft.broker.mirror.ModelSource;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.client.Producer;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A broker's connection to a {@link MirrorSource}. A request arrives even if its sender has died since, and answers get lost. */
final class MirrorConnection implements SourceClusterClient {
    private static final double LOSS_CHANCE = 0.01;
    private static final double THROTTLE_CHANCE = 0.05;

    private final CombinedCluster cluster;
    private final SimWorld world;
    private final MirrorSource source;
    private final SimProcess process;
    private final Queue<Runnable> arrived = new ArrayDeque<>();
    private final List<CompletableFuture<?>> open = new ArrayList<>();

    MirrorConnection(CombinedCluster cluster, MirrorSource source, SimProcess process) {
        this.process = process;
        this.cluster = cluster;
        this.world = cluster.run().world();
        this.source = source;
    }

    private <T> CompletableFuture<T> ask(int delayMsMax, Supplier<T> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        open.removeIf(CompletableFuture::isDone);
        open.add(answer);
        world.after(world.between(1, delayMsMax), () -> {
            Optional<T> value = source.isUp() ? Optional.of(request.get()) : Optional.empty();
            boolean isLost = value.isEmpty() || (!cluster.isHealed() && world.chance(LOSS_CHANCE));
            arrived.add(() -> {
                if (isLost) {
                    answer.completeExceptionally(MirrorFailures.ofSource("the source does not answer"));
                } else {
                    answer.complete(value.get());
                }
            });
        });
        return answer;
    }

    private <T> CompletableFuture<T> ask(Supplier<T> request) {
        return ask(20, request);
    }

    @Override
    public CompletableFuture<SourceClusterMetadata> view() {
        return ask(source::view);
    }

    @Override
    public CompletableFuture<SourceClusterMetadata> view(Collection<String> topics) {
        return ask(() -> {
            SourceClusterMetadata view = source.view();
            view.topics().keySet().retainAll(topics);
            return view;
        });
    }

    @Override
    public CompletableFuture<Map<TopicPartition, MirrorFetchResult>> fetch(
            int broker, List<Read> reads, int waitMs, int bytesMax) {
        return ask(waitMs, () -> {
                    boolean isThrottled = world.chance(THROTTLE_CHANCE);
                    return answers(reads, read -> isThrottled ? new MirrorFetchResult.Throttled() : fetch(read));
                })
                .exceptionally(failure -> answers(
                        reads,
                        read -> new MirrorFetchResult.Unavailable(
                                MirrorFailures.of(failure).getMessage())));
    }

    private MirrorFetchResult fetch(Read read) {
        ModelSource log = source.log(read.partition());
        // A fetch that compares the copy's tail begins below the copy's end.
        long from = Math.max(read.offset(), copiedEnd(read.partition()));
        for (long offset = from; offset < log.start(); offset++) {
            source.skippedFrom.merge(offset, from, Math::min);
        }
        return log.fetch(new MirrorPartitionCore.FetchPosition(read.offset(), read.lastEpoch()), world.between(1, 20));
    }

    private long copiedEnd(TopicPartition partition) {
        return cluster.image()
                .topic(partition.topic())
                .flatMap(topic -> process.member().registry().find(new PartitionId(topic.id(), partition.partition())))
                .map(replica -> replica.view().highWatermark())
                .orElse(0L);
    }

    private static Map<TopicPartition, MirrorFetchResult> answers(
            List<Read> reads, Function<Read, MirrorFetchResult> answer) {
        Map<TopicPartition, MirrorFetchResult> answers = new TreeMap<>();
        reads.forEach(read -> answers.put(read.partition(), answer.apply(read)));
        return answers;
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Long>> offsets(
            int broker, Collection<TopicPartition> partitions, Edge edge) {
        return ask(() -> {
            Map<TopicPartition, Long> offsets = new TreeMap<>();
            partitions.forEach(partition -> offsets.put(partition, offset(source.log(partition), edge)));
            return offsets;
        });
    }

    private long offset(ModelSource log, Edge edge) {
        return switch (edge) {
            case LOG_START -> log.start();
            case LAST_STABLE_OFFSET -> log.stableOffset();
            case HIGH_WATERMARK ->
                cluster.run().mistake() == CombinedMistake.OFFSETS_IGNORE_OPEN_TRANSACTIONS
                        ? log.stableOffset()
                        : log.end();
        };
    }

    @Override
    public CompletableFuture<Map<String, Settings>> settings(int broker, Collection<String> topics) {
        return ask(() -> {
            Map<String, Settings> settings = new TreeMap<>();
            for (String topic : topics) {
                Map<String, String> values = new TreeMap<>();
                values.put("read.only", Boolean.toString(source.frozen.contains(topic)));
                values.put("retention.ms", "-1");
                values.put("retention.bytes", "-1");
                values.put("cleanup.policy", "delete");
                values.putAll(topic.equals(source.input.topic()) ? source.removal.settings() : Map.of());
                settings.put(topic, new Settings(values, Set.of(), ""));
            }
            return settings;
        });
    }

    @Override
    public CompletableFuture<Settings> brokerSettings(int broker) {
        return ask(() -> new Settings(Map.of(), Set.of(), ""));
    }

    @Override
    public CompletableFuture<List<Producer>> producers(int broker, List<TopicPartition> partitions) {
        return ask(List::of);
    }

    @Override
    public Optional<String> principal() {
        return Optional.empty();
    }

    @Override
    public CompletableFuture<Void> alter(int broker, String topic, String key, Optional<String> value) {
        return ask(() -> {
                    world.trace(() -> "SOURCE " + topic + " " + key + "=" + value);
                    cluster.run()
                            .tally()
                            .count(value.isPresent() ? Tally.Event.SOURCE_FROZEN : Tally.Event.SOURCE_THAWED);
                    return value.isPresent() ? source.frozen.add(topic) : source.frozen.remove(topic);
                })
                .thenAccept(hasChanged -> {});
    }

    @Override
    public CompletableFuture<Map<String, GroupState>> groups(int broker, Predicate<String> selected) {
        return ask(() -> {
            Map<String, GroupState> groups = new TreeMap<>();
            source.committed().ifPresent(offset -> groups.put(source.group, state(GroupState.Kind.CONSUMERS)));
            groups.put(source.queue, new GroupState(true, Map.of(), GroupState.Kind.QUEUE, Map.of(), Set.of()));
            groups.put(source.movedGroup, readerOfOutput(GroupState.Kind.CONSUMERS, Map.of()));
            groups.put(source.movedQueue, new GroupState(true, Map.of(), GroupState.Kind.QUEUE, Map.of(), Set.of()));
            groups.keySet().removeIf(selected.negate());
            return groups;
        });
    }

    @Override
    public CompletableFuture<Map<String, GroupState>> queues(int broker, Map<String, GroupState> listed) {
        return ask(() -> Map.of(
                source.queue,
                state(GroupState.Kind.QUEUE),
                source.movedQueue,
                readerOfOutput(GroupState.Kind.QUEUE, Map.of("share.auto.offset.reset", "earliest"))));
    }

    private GroupState readerOfOutput(GroupState.Kind kind, Map<String, String> settings) {
        return new GroupState(
                true,
                Map.of(
                        source.output,
                        Position.atOffset(source.log(source.output).stableOffset(), "")),
                kind,
                settings,
                Set.of());
    }

    private GroupState state(GroupState.Kind kind) {
        return new GroupState(
                true,
                Map.of(source.input, Position.atOffset(source.committed().orElse(0L), "")),
                kind,
                Map.of(),
                Set.of());
    }

    @Override
    public CompletableFuture<List<AccessEntry>> users(int broker) {
        return ask(List::of);
    }

    @Override
    public CompletableFuture<Acls> acls(int broker) {
        return ask(() -> new Acls(List.copyOf(source.rules), List.of(), List.of(), true));
    }

    @Override
    public void poll(long waitMs) {
        for (Runnable answer = arrived.poll(); answer != null; answer = arrived.poll()) {
            answer.run();
        }
    }

    @Override
    public void wakeUp() {
        // No poll waits here.
    }

    @Override
    public void close() {
        List.copyOf(open)
                .forEach(answer -> answer.completeExceptionally(MirrorFailures.ofSource("the connection was closed")));
    }
}
