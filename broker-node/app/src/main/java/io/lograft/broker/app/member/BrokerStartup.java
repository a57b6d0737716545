package io.lograft.broker.app.member;

import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.cluster.LostReplicaFinder;
import io.lograft.broker.cluster.MetadataImageListener;
import io.lograft.broker.cluster.ReplicaMetadataApplier;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.HostedReplicas;
import io.lograft.broker.host.LogDirectoryRegistry;
import io.lograft.broker.host.LogDirectoryStatusReporter;
import io.lograft.broker.host.MetadataCopyKeeper;
import io.lograft.broker.host.RecoveredLogs;
import io.lograft.broker.host.RestoredCopyReporter;
import io.lograft.broker.host.UnclaimedLogPreserver;
import io.lograft.broker.host.UnconfirmedLogWatch;
import io.lograft.broker.host.life.ReplicaLifecycle;
import io.lograft.broker.host.life.ReplicaLocation;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.replica.transport.FollowerToLeaderStreams;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a broker's startup sequence. The broker recovers its logs, registers with the controller, and stores the new
 * broker epoch in each log directory. It then asks the controller to unfence it, and reports in that request where
 * its logs end, and which are damaged or outdated.
 *
 * <p>A log directory that has lost data gets the new epoch only after unfencing, when the controller knows of the loss.
 * Owned by: metadata loop.
 */
final class BrokerStartup implements MetadataImageListener {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerStartup.class);

    private static final long RETRY_MS = 1_000;
    private static final int WARNINGS_MAX = 100;

    private final BrokerId self;
    private final BrokerSession session;
    private final EventLoop loop;
    private final LogDirectoryRegistry hosts;
    private final HostedReplicas replicas;
    private final LogDirectoryStatusReporter reporter;
    private final ReplicaMetadataApplier feed;
    private final FollowerToLeaderStreams leaders;
    private final MetadataCopyKeeper metadataCopies;
    private final BrokerReadiness readiness;
    private final UnconfirmedLogWatch unconfirmedLogs;

    private CompletableFuture<Void> mayJoin;
    private LogConfig logConfig;
    private long brokerEpoch = -1;
    private long unfencedEpoch = -1;

    /** The parts of the broker that follow its registration. */
    record Parts(
            LogDirectoryRegistry hosts,
            HostedReplicas replicas,
            ReplicaMetadataApplier feed,
            FollowerToLeaderStreams leaders,
            MetadataCopyKeeper metadataCopies) {}

    BrokerStartup(BrokerSession session, EventLoop loop, Parts parts, BrokerReadiness readiness) {
        this.self = session.registration().id();
        this.session = session;
        this.loop = loop;
        this.hosts = parts.hosts();
        this.replicas = parts.replicas();
        this.reporter = new LogDirectoryStatusReporter(session, loop, hosts);
        this.feed = parts.feed();
        this.leaders = parts.leaders();
        this.metadataCopies = parts.metadataCopies();
        this.readiness = readiness;
        this.unconfirmedLogs = new UnconfirmedLogWatch(self, hosts);
    }

    /**
     * Starts log recovery and the controller session. Any thread may call this.
     *
     * @param logConfig the configuration for logs whose topic is not known yet
     * @param mayWrite the recovery, which converts old log directories, begins once this completes
     * @param mayJoin the broker requests unfencing only once this completes
     */
    void begin(LogConfig logConfig, CompletableFuture<Void> mayWrite, CompletableFuture<Void> mayJoin) {
        this.mayJoin = mayJoin;
        this.logConfig = logConfig;
        // This listener comes first, so that the unfencing is stored before a replica runs and can join an ISR.
        session.addListener(this);
        session.addListener(feed);
        mayWrite.thenRun(this::recover);
        session.start();
    }

    private void recover() {
        long startMs = loop.clock().nowMs();
        replicas.recover(logConfig);
        readiness.recovering(replicas.recovered());
        replicas.recovered()
                .thenAccept(found -> LOG.info(
                        "{} logs are recovered, {} are lost, after {} ms",
                        found.values().stream()
                                .mapToInt(directory -> directory.logs().size())
                                .sum(),
                        found.values().stream()
                                .mapToInt(directory -> directory.damaged().size())
                                .sum(),
                        loop.clock().nowMs() - startMs));
    }

    /** Topic name and partition number. */
    String nameOf(PartitionId partition) {
        return session.image().nameOf(partition);
    }

    /** A controller accepted the registration. */
    void registered(long epoch, boolean resumed) {
        feed.registered(epoch);
        if (resumed && epoch == brokerEpoch) {
            updateReadiness(session.image());
            return;
        }
        brokerEpoch = epoch;
        CompletableFuture<Void> current = session.whenCaughtUp(epoch);
        if (unfencedEpoch >= 0) {
            current.thenRun(() -> whileCurrent(epoch, () -> requestUnfenceAgain(epoch)));
        } else {
            replicas.recovered()
                    .thenAcceptBoth(
                            current, (result, nothing) -> whileCurrent(epoch, () -> compareMetadata(epoch, result)));
        }
    }

    private void compareMetadata(long epoch, Map<DirectoryId, RecoveredLogs> result) {
        unconfirmedLogs.recovered(result);
        metadataCopies
                .compare()
                .thenCompose(compared -> mayJoin)
                .thenCompose(joining -> replicas.reclaim(result, logConfig))
                .thenCompose(reclaimed -> new RestoredCopyReporter(session, loop, hosts).report(result))
                .thenRun(() -> whileCurrent(epoch, () -> offerMovedLogs(epoch, result)));
    }

    /** An outdated registration must not be recorded in the directories over a newer one. */
    private void whileCurrent(long epoch, Runnable step) {
        loop.execute(() -> {
            if (epoch == brokerEpoch) {
                step.run();
            }
        });
    }

    /** Requests unfencing for a process that was unfenced before and has registered again. */
    private void requestUnfenceAgain(long epoch) {
        leaders.reopenAll();
        Set<PartitionId> givenUp = replicas.locationsIn(ReplicaLifecycle.State.GIVEN_UP).stream()
                .map(ReplicaLocation::id)
                .collect(Collectors.toSet());
        List<LostReplica> lost = LostReplicaFinder.ofDamaged(session.image(), self, givenUp);
        // The directories are those that were unfenced before. Later losses are found when they are read again.
        hosts.onEach(storage -> storage.record(session.clusterId(), epoch))
                .thenCompose(recorded -> reporter.reportFailures(epoch))
                .thenRun(() -> {
                    LOG.info("asking to be unfenced again under epoch {}, {} replicas are lost", epoch, lost.size());
                    session.unfence(epoch, lost);
                });
    }

    /** After a restore of the metadata, the best copy of a partition may be where they do not expect one. */
    private void offerMovedLogs(long epoch, Map<DirectoryId, RecoveredLogs> result) {
        List<MetadataCommand> adoptions = UnclaimedLogPreserver.adoptions(result, session.image(), self);
        if (adoptions.isEmpty()) {
            requestUnfence(epoch, result);
            return;
        }
        LOG.info("reporting the replicas that have moved here since the restored metadata were saved");
        session.submit(adoptions.getFirst()).thenAccept(reply -> {
            if (!reply.isOk()) {
                LOG.warn("the moved replicas are not adopted yet: {}", reply.message());
            }
            loop.schedule(RETRY_MS, () -> whileCurrent(epoch, () -> offerMovedLogs(epoch, result)));
        });
    }

    private void requestUnfence(long epoch, Map<DirectoryId, RecoveredLogs> result) {
        hosts.onEach(storage -> {
                    ClusterImage image = session.image();
                    boolean hasLostData = LostReplicaFinder.isStaleDirectory(
                            image, self, storage.directoryId(), storage.startupState());
                    // Restored metadata do not know a broker that joined after their backup.
                    boolean wasNeverUnfenced = image.broker(self)
                            .filter(own -> own.lastUnfencedEpoch() >= 0)
                            .isEmpty();
                    if (hasLostData || wasNeverUnfenced) {
                        UnclaimedLogPreserver.keep(storage, result.get(storage.directoryId()), image, self);
                    } else if (image.areDeletionsPaused()) {
                        UnclaimedLogPreserver.keepUnclaimed(storage, result.get(storage.directoryId()), image, self);
                    }
                    if (!hasLostData) {
                        storage.record(session.clusterId(), epoch);
                    }
                })
                .thenCompose(recorded -> reporter.reportFailures(epoch))
                .thenRun(() -> {
                    ClusterImage image = session.image();
                    List<LostReplica> lost = hosts.losses(image, self, result);
                    List<LostReplica> moved = lost.stream()
                            .filter(replica -> replica.foundIn().isPresent())
                            .toList();
                    warnOfFirst(
                            image,
                            moved,
                            replica -> "its log is in "
                                    + hosts.pathOf(replica.foundIn().orElseThrow())
                                    + ", so that becomes its log directory");
                    // A damaged log needs more attention than the many that may lack an end.
                    List<LostReplica> incomplete = lost.stream()
                            .filter(replica -> reason(replica).isPresent())
                            .sorted(Comparator.comparing(LostReplica::cause))
                            .toList();
                    warnOfFirst(
                            image,
                            incomplete,
                            replica -> "this broker's replica may be incomplete: "
                                    + reason(replica).orElseThrow());
                    LOG.info(
                            "asking to be unfenced under epoch {}, and reporting the logs of {}, of which {} may be incomplete",
                            epoch,
                            Amount.of(lost.size(), "replica"),
                            incomplete.size());
                    session.unfence(epoch, lost);
                });
    }

    private static void warnOfFirst(
            ClusterImage image, List<LostReplica> replicas, Function<LostReplica, String> text) {
        replicas.stream()
                .limit(WARNINGS_MAX)
                .forEach(replica -> LOG.warn("{}: {}", image.nameOf(replica.partition()), text.apply(replica)));
        if (replicas.size() > WARNINGS_MAX) {
            LOG.warn("such warnings are left out for {}", Amount.of(replicas.size() - WARNINGS_MAX, "more replica"));
        }
    }

    private static Optional<String> reason(LostReplica replica) {
        return switch (replica.cause()) {
            case DISK ->
                Optional.of("it is missing, damaged or an old copy"
                        + (replica.missing().isPresent()
                                ? "; if log.dirs is wrong, a disk is not mounted or its folder was moved, put that"
                                        + " right and restart this broker"
                                : ""));
            case UNFLUSHED_TAIL ->
                Optional.of("records that were not fsynced before the last stop may be lost; it ends at "
                        + replica.logEndOffset());
            case RESTART -> Optional.empty();
        };
    }

    @Override
    public void imageChanged(ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records) {
        updateReadiness(now);
    }

    private void updateReadiness(ClusterImage image) {
        Optional<BrokerImage> own = image.broker(self).filter(broker -> broker.epoch() == brokerEpoch);
        if (own.isPresent() && own.get().isLive() && unfencedEpoch != brokerEpoch) {
            unfencedEpoch = brokerEpoch;

            long epoch = brokerEpoch;
            hosts.onEach(storage -> storage.recordUnfenced(session.clusterId(), epoch));
        }
        if (unfencedEpoch >= 0) {
            unconfirmedLogs.imageChanged(image);
        }
        if (own.isPresent() && own.get().isLive() && session.controller().isPresent()) {
            if (readiness.ready()) {
                LOG.info("broker {} is ready", self);
                logIfSingleNode(image);
            }
        } else {
            readiness.notReady(
                    own.isEmpty()
                            ? "not registered with the controller yet"
                            : own.get().isLive() ? "no session with the controller" : "fenced by the controller");
        }
    }

    /**
     * Logs that this is a single-node cluster, because brokers meant for one cluster are easily started as separate
     * ones without any error.
     */
    private void logIfSingleNode(ClusterImage image) {
        List<VoterAddress> voters = session.voters().addresses();
        if (image.brokers().size() == 1 && voters.size() == 1) {
            LOG.info(
                    "this is a single-node cluster, {}; to grow it to three, start the other brokers with empty"
                            + " directories and metadata.voters={}, then run \"lograft metadata add-voter"
                            + " ID\"",
                    session.clusterId(),
                    voters.get(0));
        }
    }
}
