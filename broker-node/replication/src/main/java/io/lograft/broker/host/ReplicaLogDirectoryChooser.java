package io.lograft.broker.host;

import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.life.ReplicaLifecycleEvent;
import io.lograft.broker.host.life.ReplicaLocation;
import io.lograft.metadata.codec.MetadataCommandSplitter;
import io.lograft.metadata.command.DirectoryAssignment;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Chooses log directories for new replicas with {@link DirectoryPlacementPolicy}, and submits the assignments to the
 * controller. For replicas that arrive together, such as those of one topic, the directories are measured only once,
 * and one metadata command is sent. Owned by: metadata loop.
 */
final class ReplicaLogDirectoryChooser {
    private static final long RETRY_MS = 1_000;

    private final LogDirectoryControllerLink controller;
    private final EventLoop loop;
    private final DirectoryAssignmentSender requests;
    private final LogDirectoryRegistry hosts;
    private final Supplier<List<ReplicaLocation>> planned;
    private final BiConsumer<TopicPartition, ReplicaLifecycleEvent> lifecycles;
    private Map<PartitionId, TopicPartition> waiting = new LinkedHashMap<>();

    /** Creates a chooser. {@code planned} supplies the replicas that are about to be created. */
    ReplicaLogDirectoryChooser(
            LogDirectoryControllerLink controller,
            DirectoryAssignmentSender requests,
            EventLoop loop,
            LogDirectoryRegistry hosts,
            Supplier<List<ReplicaLocation>> planned,
            BiConsumer<TopicPartition, ReplicaLifecycleEvent> lifecycles) {
        this.controller = controller;
        this.loop = loop;
        this.requests = requests;
        this.hosts = hosts;
        this.planned = planned;
        this.lifecycles = lifecycles;
    }

    /** Executes {@link ReplicaLifecycleEffect.Choose}. */
    void choose(TopicPartition name, PartitionId id) {
        if (waiting.isEmpty()) {
            loop.execute(this::chooseAll);
        }
        waiting.put(id, name);
    }

    private void chooseAll() {
        Map<PartitionId, TopicPartition> names = waiting;
        waiting = new LinkedHashMap<>();
        // Assigning a directory to a replica that has been given one meanwhile would move it.
        names.keySet().removeIf(id -> !requests.assigned(id).equals(Optional.of(DirectoryId.UNASSIGNED)));
        Map<DirectoryId, DirectoryPlacementPolicy.Candidate> candidates = new LinkedHashMap<>();
        hosts.usable().forEach(host -> candidates.put(host.id(), measure(host)));
        if (candidates.isEmpty() || names.isEmpty()) {
            return;
        }
        planned.get().stream()
                .filter(location -> !names.containsKey(location.id()))
                .forEach(location -> plan(location, candidates));
        List<DirectoryAssignment> assignments = new ArrayList<>();
        names.forEach((id, name) -> {
            ReplicaLocation location = new ReplicaLocation(
                    id,
                    requests.pending(id)
                            .filter(candidates::containsKey)
                            .or(() -> DirectoryPlacementPolicy.of(List.copyOf(candidates.values())))
                            .orElseThrow());
            plan(location, candidates);
            lifecycles.accept(name, new ReplicaLifecycleEvent.Chosen(location));
            assignments.add(new DirectoryAssignment(id, location.directory()));
        });
        for (List<DirectoryAssignment> part : MetadataCommandSplitter.of(assignments, requests::command)) {
            Runnable expiry = () -> part.forEach(
                    each -> lifecycles.accept(names.get(each.partition()), new ReplicaLifecycleEvent.ChoiceExpired()));
            requests.submit(part, seenInTheMetadata -> loop.schedule(RETRY_MS, expiry));
        }
    }

    private static void plan(
            ReplicaLocation location, Map<DirectoryId, DirectoryPlacementPolicy.Candidate> candidates) {
        candidates.computeIfPresent(location.directory(), (same, candidate) -> candidate.withPlanned(1));
    }

    /** Measures a directory's replicas. Those outside the ISR count as still catching up. */
    private DirectoryPlacementPolicy.Candidate measure(LogDirectoryRegistry.Host host) {
        BrokerId self = controller.registration().id();
        Map<Boolean, List<Long>> sizes = host.replicas().replicas().stream()
                .collect(Collectors.partitioningBy(
                        runtime -> controller
                                .image()
                                .hostedPartition(runtime.id())
                                .filter(partition -> partition.isr().contains(self))
                                .isPresent(),
                        Collectors.mapping(runtime -> runtime.log().sizeBytes(), Collectors.toList())));
        List<Long> inSync = sizes.get(true);
        boolean isHealthy = controller.image().broker(self).stream().allMatch(own -> own.isHealthy(host.id()));
        return new DirectoryPlacementPolicy.Candidate(
                host.id(),
                inSync.stream().mapToLong(Long::longValue).sum(),
                inSync.size(),
                sizes.get(false),
                0,
                !host.diskBudget().isFull() && isHealthy);
    }
}
