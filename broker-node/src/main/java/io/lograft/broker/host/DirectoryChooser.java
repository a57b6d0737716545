package io.lograft.broker.host;

import io.lograft.broker.cluster.ControllerLink;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.life.LifeEvent;
import io.lograft.broker.host.life.Place;
import io.lograft.metadata.codec.CommandParts;
import io.lograft.metadata.command.DirectoryAssignment;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Has the metadata name a directory for new replicas. Replicas that come together, such as those of a topic, share one
 * look at the directories and one command; {@link DirectoryChoice} picks. Owned by: metadata loop.
 */
final class DirectoryChooser {
    private static final long RETRY_MS = 1_000;

    private final ControllerLink controller;
    private final EventLoop loop;
    private final DirectoryHosts hosts;
    private final Supplier<List<Place>> planned;
    private final BiConsumer<TopicPartition, LifeEvent> lives;
    private Map<TopicPartition, Place> waiting = new LinkedHashMap<>();

    /** {@code planned} gives the replicas that are about to be made. */
    DirectoryChooser(
            ControllerLink controller,
            EventLoop loop,
            DirectoryHosts hosts,
            Supplier<List<Place>> planned,
            BiConsumer<TopicPartition, LifeEvent> lives) {
        this.controller = controller;
        this.loop = loop;
        this.hosts = hosts;
        this.planned = planned;
        this.lives = lives;
    }

    /** Executes {@link LifeEffect.Choose}. */
    void choose(TopicPartition name, Place former) {
        if (waiting.isEmpty()) {
            loop.execute(this::chooseAll);
        }
        waiting.put(name, former);
    }

    private void chooseAll() {
        Map<TopicPartition, Place> places = waiting;
        waiting = new LinkedHashMap<>();
        // To name a directory for a replica that has got one meanwhile would move it.
        places.values().removeIf(place -> !isUnassigned(place.id()));
        Map<DirectoryId, DirectoryChoice.Candidate> candidates = new LinkedHashMap<>();
        hosts.usable().forEach(host -> candidates.put(host.id(), measure(host)));
        if (candidates.isEmpty() || places.isEmpty()) {
            return;
        }
        planned.get().forEach(place -> plan(place, candidates));
        places.replaceAll((name, former) -> candidates.containsKey(former.directory())
                ? former
                : plan(
                        new Place(
                                former.id(),
                                DirectoryChoice.of(List.copyOf(candidates.values()))
                                        .orElseThrow()),
                        candidates));
        places.forEach((name, place) -> lives.accept(name, new LifeEvent.Chosen(place)));
        submit(places.values())
                .whenComplete((nothing, seenInTheMetadata) -> loop.schedule(
                        RETRY_MS,
                        () -> places.forEach((name, place) -> lives.accept(name, new LifeEvent.ChoiceExpired(place)))));
    }

    private boolean isUnassigned(PartitionId id) {
        return controller
                .image()
                .partition(id)
                .flatMap(
                        partition -> partition.replica(controller.registration().id()))
                .filter(replica -> !replica.directory().isAssigned())
                .isPresent();
    }

    private static Place plan(Place place, Map<DirectoryId, DirectoryChoice.Candidate> candidates) {
        candidates.computeIfPresent(place.directory(), (same, candidate) -> candidate.withPlanned(1));
        return place;
    }

    /** A replica in the in-sync set has got its records; the others are still filling. */
    private DirectoryChoice.Candidate measure(DirectoryHosts.Host host) {
        BrokerId self = controller.registration().id();
        Map<Boolean, List<Long>> sizes = host.replicas().replicas().stream()
                .collect(Collectors.partitioningBy(
                        runtime -> controller
                                .image()
                                .partition(runtime.id())
                                .filter(partition -> partition.isr().contains(self))
                                .isPresent(),
                        Collectors.mapping(runtime -> runtime.log().sizeBytes(), Collectors.toList())));
        List<Long> inSync = sizes.get(true);
        return new DirectoryChoice.Candidate(
                host.id(),
                inSync.stream().mapToLong(Long::longValue).sum(),
                inSync.size(),
                sizes.get(false),
                0,
                !host.room().isShort());
    }

    private CompletableFuture<Void> submit(Collection<Place> places) {
        Function<List<DirectoryAssignment>, MetadataCommand> command =
                part -> new MetadataCommand.AssignDirectories(controller.registration(), part);
        List<DirectoryAssignment> assignments = places.stream()
                .map(place -> new DirectoryAssignment(place.id(), place.directory()))
                .toList();
        return CompletableFuture.allOf(CommandParts.of(assignments, command).stream()
                .map(command)
                .map(controller::submit)
                .toArray(CompletableFuture[]::new));
    }
}
