package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.health.BrokerHealthEvaluator;
import io.lograft.broker.health.BrokerHealthSample;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.BrokerVitals;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the controller's detection of brokers that are alive but unhealthy. It passes the measurements from broker
 * heartbeats to {@link BrokerHealthEvaluator}, and commits the resulting assessments (health verdicts) to the metadata.
 * Owned by: controller loop.
 */
final class BrokerHealthRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerHealthRuntime.class);
    private static final long RESIGN_PAUSE_MS = 10_000;

    private final BrokerId self;
    private final EventLoop loop;
    private final ControllerRuntime controller;
    private final long sessionTimeoutMs;

    /** The brokers whose verdicts are being committed. */
    private final Set<BrokerId> pending = new HashSet<>();

    private BrokerHealthEvaluator evaluator;
    private long mayResignMs = Long.MIN_VALUE;

    BrokerHealthRuntime(BrokerId self, EventLoop loop, ControllerRuntime controller, long sessionTimeoutMs) {
        this.self = self;
        this.loop = loop;
        this.controller = controller;
        this.sessionTimeoutMs = sessionTimeoutMs;
        beginTerm();
    }

    /** See {@link ControllerNode#startHealthChecks}. Any thread. */
    void start(Supplier<BrokerVitals> ownVitals, Function<ClusterImage, SickBrokerDetectionSettings> settings) {
        loop.scheduleEvery(BrokerHealthEvaluator.ROUND_MS, () -> {
            ClusterImage image = controller.image();
            if (controller.isController()) {
                image.broker(self).ifPresent(own -> report(own.ref(), ownVitals.get()));
                carryOut(evaluator.evaluate(
                        image,
                        settings.apply(image),
                        loop.clock().nowMs(),
                        loop.clock().wallMs()));
            }
        });
    }

    void beginTerm() {
        evaluator = new BrokerHealthEvaluator(self, sessionTimeoutMs);
        pending.clear();
    }

    /** Records a broker's health measurements. Throws {@code IllegalArgumentException} if they are malformed. */
    void report(BrokerRef broker, BrokerVitals message) {
        List<BrokerHealthSample.OfDisk> disks = message.getDisksList().stream()
                .map(disk -> new BrokerHealthSample.OfDisk(
                        DirectoryId.parse(disk.getDirectoryId()),
                        disk.getPath(),
                        disk.getOldest(),
                        disk.getOldestMs(),
                        disk.getFsyncMs(),
                        disk.getFlushedBytesPerSecond(),
                        disk.getAwaitsProbe()))
                .toList();
        List<BrokerId> unreachable =
                message.getUnreachableList().stream().map(BrokerId::new).toList();
        BrokerHealthSample.OfThreads threads = new BrokerHealthSample.OfThreads(
                message.getLoopStandstillMs(),
                message.getStalledLoopMs(),
                message.getLateLoopMs(),
                message.getPausedMs(),
                message.getRunnablePercent(),
                message.getCpuMsPerSecond());
        BrokerHealthSample sample = new BrokerHealthSample(
                disks,
                threads,
                new BrokerHealthSample.OfLinks(unreachable, byBroker(message.getRoundTripMsMap())),
                new BrokerHealthSample.OfCommits(
                        byBroker(message.getCommitWaitMsMap()), message.getAllFollowersWaitMs()));
        evaluator.report(broker, sample, loop.clock().nowMs());
    }

    private static Map<BrokerId, Long> byBroker(Map<Integer, Long> byNumber) {
        Map<BrokerId, Long> figures = new TreeMap<>();
        byNumber.forEach((id, figure) -> figures.put(new BrokerId(id), figure));
        return figures;
    }

    private void carryOut(BrokerHealthEvaluator.Decision decision) {
        for (MetadataCommand.JudgeBroker change : decision.changes()) {
            if (pending.add(change.broker().id())) {
                controller.submit(change).thenAcceptAsync(reply -> ended(change, reply), loop);
            }
        }
        if (decision.shouldResign() && loop.clock().nowMs() >= mayResignMs) {
            mayResignMs = loop.clock().nowMs() + RESIGN_PAUSE_MS;
            controller.resign("a disk or a network thread of this broker stands still");
        }
    }

    /** A change that has failed is decided again in the next round. */
    private void ended(MetadataCommand.JudgeBroker change, MetadataCommandReply reply) {
        BrokerId broker = change.broker().id();
        pending.remove(broker);
        if (!reply.isOk()) {
            LOG.info("the verdict on broker {} is not stored yet: {}", broker, reply.message());
        } else if (change.verdicts().isEmpty()) {
            LOG.info("broker {} is healthy again", broker);
        } else {
            change.verdicts().forEach(verdict -> LOG.warn("{}", verdict.describe(broker)));
        }
    }
}
