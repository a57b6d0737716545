package io.lograft.broker.service;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and deletes the temporary topics of {@code cluster health --probe}. A topic exists only while a call holds it
 * in this broker's memory. So nothing is stored about a hold, and whatever a crash or a lost reply leaves in the metadata
 * is deleted by the next sweep. Owned by: its event loop.
 *
 * <p>A command that deleted its own topic would leave it behind when it is killed. A permanent topic would have to
 * follow every change of the brokers, and would show in each list.
 */
public final class ProbeTopicService {
    static final int HOLDS_MAX = 8;

    /** A probe's topic is deleted after this time, even if its call has not ended. */
    static final long HOLD_MS_MAX = 15 * 60_000;

    static final long SWEEP_INTERVAL_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(ProbeTopicService.class);

    private final BrokerId self;
    private final Supplier<ClusterImage> metadata;
    private final MetadataCommandSubmitter controller;
    private final ConfiguredTopicDefaults defaults;
    private final EventLoop loop;
    private final SecureRandom random = new SecureRandom();
    private final Map<TopicId, EventLoop.Timer> expiries = new HashMap<>();

    private CompletableFuture<?> lastSweep = CompletableFuture.completedFuture(null);

    /**
     * A topic that is held.
     *
     * @param leaders the leader of each partition
     * @param created the controller's reply to the creation
     */
    public record Hold(
            TopicId id, String name, List<BrokerId> leaders, CompletableFuture<MetadataCommandReply> created) {}

    public ProbeTopicService(
            BrokerId self,
            Supplier<ClusterImage> metadata,
            MetadataCommandSubmitter controller,
            ConfiguredTopicDefaults defaults,
            EventLoop loop) {
        this.self = self;
        this.metadata = metadata;
        this.controller = controller;
        this.defaults = defaults;
        this.loop = loop;
    }

    /** Starts the sweeps. Any thread may call this. */
    public void start() {
        loop.scheduleEvery(SWEEP_INTERVAL_MS, this::sweep);
    }

    /**
     * Begins to create a topic, which stays until it is released or its time is over.
     *
     * @param onExpired runs on the loop if the time is over first
     * @throws RequestFailedException if too many probes run
     */
    public Hold hold(Runnable onExpired) {
        ClusterImage image = metadata.get();
        if (expiries.size() >= HOLDS_MAX) {
            throw new RequestFailedException(
                    ErrorCode.BUSY, "broker " + self + " runs " + HOLDS_MAX + " probes already, which is the limit");
        }
        TopicId id = new TopicId(random.nextLong(), random.nextLong());
        MetadataCommand.PlaceTopic creation = ProbeTopicPlanner.creation(image, self, id, defaults.resolve(image));
        if (creation.replicas().isEmpty()) {
            throw new RequestFailedException(
                    ErrorCode.LEADER_NOT_AVAILABLE, "no broker can lead a partition, as all are down or drained");
        }
        expiries.put(id, loop.schedule(HOLD_MS_MAX, () -> {
            expiries.remove(id);
            onExpired.run();
        }));
        List<BrokerId> leaders =
                creation.replicas().stream().map(List::getFirst).toList();
        return new Hold(id, creation.topic().name(), leaders, controller.submit(creation));
    }

    /** Deletes the topic, and returns the controller's reply. After a failure the sweeps keep trying. */
    public CompletableFuture<MetadataCommandReply> release(Hold hold) {
        Optional.ofNullable(expiries.remove(hold.id())).ifPresent(EventLoop.Timer::cancel);
        return hold.created().handle((reply, failure) -> hold).thenCompose(ended -> delete(hold.name(), hold.id()));
    }

    private void sweep() {
        if (lastSweep.isDone()) {
            lastSweep = CompletableFuture.allOf(
                    ProbeTopicPlanner.abandoned(metadata.get(), self, expiries.keySet()).stream()
                            .map(topic -> delete(topic.name(), topic.id()))
                            .toArray(CompletableFuture<?>[]::new));
        }
    }

    private CompletableFuture<MetadataCommandReply> delete(String name, TopicId id) {
        return controller
                .submit(new MetadataCommand.DeleteTopic(name, Optional.of(id)))
                .thenApply(reply -> reply.error() == ErrorCode.UNKNOWN_TOPIC ? MetadataCommandReply.OK : reply)
                .whenComplete((reply, failure) -> {
                    if (failure != null || !reply.isOk()) {
                        LOG.info(
                                "the probe's topic {} is not deleted yet: {}",
                                name,
                                failure == null ? reply.message() : failure.getMessage());
                    }
                });
    }
}
