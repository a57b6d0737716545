package io.lograft.broker.replica.runtime;

import io.lograft.broker.budget.Tenant;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.metrics.ReplicaTrafficMeter;
import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionalBatchInfo;
import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.replica.PartitionReplica;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.SlowCommitTally;
import io.lograft.broker.statemachine.StateMachineDriver;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.broker.usage.UnservedRequestTracker.Flow;
import io.lograft.broker.validation.ProducedBatchValidator;
import io.lograft.broker.validation.TopicReadOnlyReason;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.InternalTopic;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.Problem;
import io.lograft.model.SealedNames;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one replica on its event loop (the partition loop). All other threads reach the replica through this class.
 * {@link LogEffectExecutor}, {@link ReplicationEffectExecutor} and {@link PendingProduceAndDeleteTracker} execute the
 * actions that the replica's state machine requests, {@link LocalReplicaStateQueries} serves queries, and
 * {@link ReplicaFileMaintenance} maintains the files. Owned by: partition loop, except for methods marked "any thread".
 */
public final class ReplicaRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRuntime.class);
    private static final Flow MARKERS = Flow.withoutOffset(Problem.WRITES_FAILING, "the markers of transactions");

    private final Optional<InternalTopic> internalTopic;
    private final ReplicaContext context;
    private final String name;
    private final boolean isSealed;
    private final PartitionLog log;
    private final PartitionReplica replica;
    private final StateMachineDriver<ReplicaEvent, ReplicaEffect> driver;
    private final PendingProduceAndDeleteTracker requests;
    private final LogEffectExecutor logEffects;
    private final ReplicationEffectExecutor peerEffects;
    private final ReplicaTransactionEffectExecutor transactionEffects;
    private final PartitionFlushScheduler flushes;
    private final RetentionEnforcer retention;
    private final ReplicaRemoteStorage remote;
    private final ReplicaFileMaintenance storage;
    private final LocalReplicaStateQueries queries;
    private final ReplicaTimer timer;
    private final ReplicaTicker.Entry ticks;
    private final BrokerId broker;
    private final FollowerConsumerTracker followerReaders;
    private final ReplicaTrafficMeter traffic = new ReplicaTrafficMeter();
    private final UnservedRequestTracker unserved;
    private final List<Runnable> watchers = new CopyOnWriteArrayList<>();
    /** Completes once the replica has stopped and no other thread writes to its files. */
    private final CompletableFuture<Void> idle = new CompletableFuture<>();

    private volatile ReplicaReadBounds view = ReplicaReadBounds.NOTHING;
    private volatile ProducedBatchValidator produceCheck;
    private volatile boolean isStopped;
    private volatile boolean hasFailed;
    private boolean isTouched;
    private boolean hasViewChanged;
    private boolean isListedAsWaiting;

    /** A pure replica with the log that it decides about. */
    public record Parts(
            PartitionReplica replica,
            PartitionLog log,
            StateMachineInterceptor<ReplicaEvent, ReplicaEffect> interceptor) {}

    /** The replica is idle until its first {@link #configure}. */
    public ReplicaRuntime(
            DesiredReplicaState spec, Parts parts, PartitionLoopContext loopContext, ReplicaDependencies dependencies) {
        name = spec.name().toString();
        isSealed = SealedNames.isSealed(spec.name().topic());
        log = parts.log();
        replica = parts.replica();
        log.keepMarkersFrom(replica::leastSentOffset);
        log.peerCompaction().enable();
        produceCheck = new ProducedBatchValidator(spec.produce());
        internalTopic = InternalTopic.of(spec.name().topic(), spec.isInternal());
        ticks = loopContext.ticker().add(this::tick);
        ReplicaTaskExecutor loop = new ReplicaTaskExecutor(
                loopContext.loop(), dependencies.threads().changes(), ticks::wake, this::touch);
        context = new ReplicaContext(spec.id(), spec.name(), log, loopContext, loop, dependencies, this::on);
        driver = new StateMachineDriver<>(
                replica::on, this::execute, loopContext.loop().clock()::nowMs, parts.interceptor());
        broker = spec.configuration().self();
        followerReaders = new FollowerConsumerTracker(context);
        requests = new PendingProduceAndDeleteTracker(context);
        flushes = new PartitionFlushScheduler(context);
        logEffects = new LogEffectExecutor(context, internalTopic, requests, flushes, traffic);
        peerEffects = new ReplicationEffectExecutor(context, this::leadsIn);
        driver.offloadBy(new ReplicaDiskIoOffloader(log, loop));
        transactionEffects = new ReplicaTransactionEffectExecutor(context, requests, this::deliver);

        retention = new RetentionEnforcer(context, spec.log().cleanup(), loopContext.retention());
        remote = new ReplicaRemoteStorage(context, replica, requests, flushes, retention);
        storage = new ReplicaFileMaintenance(context, replica, flushes, retention, ticks);
        queries = new LocalReplicaStateQueries(context, replica, this::isStopped);
        timer = new ReplicaTimer(context, replica);
        unserved = new UnservedRequestTracker(loopContext.loop().clock()::nowMs);
    }

    public PartitionId id() {
        return context.id();
    }

    /** The broker that has this replica. Any thread. */
    public BrokerId broker() {
        return broker;
    }

    /** The consumers that read here while the replica follows. Any thread. */
    public FollowerConsumerTracker followerReaders() {
        return followerReaders;
    }

    /** Counts the bytes that clients write and read here. Any thread. */
    public ReplicaTrafficMeter traffic() {
        return traffic;
    }

    /** Tracks the requests that fail or wait at this replica, or at the coordinator that it stores. Any thread. */
    public UnservedRequestTracker unserved() {
        return unserved;
    }

    /** Counts a batch that was refused before it reached the replica. Any thread. */
    public void countRefusal(ErrorCode reason) {
        context.dependencies().metrics().produceRefused(reason);
    }

    /** Topic name and partition number, for people. */
    public String name() {
        return name;
    }

    /** Topic name and partition number. */
    public TopicPartition topicPartition() {
        return context.name();
    }

    /**
     * Returns true if the replica's topic is deleted. The result never changes, because deleting or restoring a topic
     * renames it, and a replica is reopened under each new name.
     */
    public boolean isSealed() {
        return isSealed;
    }

    /** The internal topic that this replica belongs to; empty for a user's topic. */
    public Optional<InternalTopic> internalTopic() {
        return internalTopic;
    }

    /** The check for the batches of clients. Any thread. */
    public ProducedBatchValidator produceCheck() {
        return produceCheck;
    }

    /** The state that readers may rely on now. Any thread. */
    public ReplicaReadBounds view() {
        return view;
    }

    /** Whole committed batches from an offset; see {@link PartitionLog#read}. Any thread; may read from disk. */
    public LogReadResult read(long offset, int maxBytes, long endOffset) throws IOException {
        return log.read(offset, maxBytes, endOffset);
    }

    /** The log, for its reads that are safe on any thread. */
    public PartitionLog log() {
        return log;
    }

    /** Registers a watcher that runs when the view changes, on the partition's loop. Any thread. */
    public void watch(Runnable watcher) {
        watchers.add(watcher);
    }

    /** Undoes {@link #watch}. Any thread. */
    public void unwatch(Runnable watcher) {
        watchers.remove(watcher);
    }

    /** Has the watchers run although the view is the same. Any thread. */
    public void wakeWatchers() {
        loop().execute(() -> watchers.forEach(Runnable::run));
    }

    /** The replica's side of remote storage. Any thread. */
    public ReplicaRemoteStorage remote() {
        return remote;
    }

    /** The offsets that the partition has skipped, which do not count as records. Any thread. */
    public OffsetGaps gaps() {
        return remote.gaps();
    }

    /** Returns the component that maintains the replica's files. Any thread. */
    public ReplicaFileMaintenance storage() {
        return storage;
    }

    /** Returns the queries that run on the replica's loop. Any thread. */
    public LocalReplicaStateQueries queries() {
        return queries;
    }

    /** Applies new metadata to the replica, from the next event on. Any thread. */
    public void configure(DesiredReplicaState spec) {
        loop().execute(() -> {
            if (!spec.configuration().isLeader()) {
                context.loop().refuseIfStuck(this::sendClientsAway);
            }
            context.loop().runWithLog(() -> applySpec(spec));
        });
    }

    /**
     * Fails clients' requests so that they find the new leader. The replica cannot handle the leader change while its
     * log waits for a hung disk.
     */
    private void sendClientsAway() {
        view = ReplicaReadBounds.NOTHING;
        requests.failInFlight("its disk does not answer, and this broker no longer leads it");
        watchers.forEach(Runnable::run);
    }

    private void applySpec(DesiredReplicaState spec) {
        if (isStopped) {
            declineToLead(spec.configuration());
            return;
        }
        peerEffects.throttle(spec.joining());
        logEffects.forgetStall();
        logEffects.recordSaver().configure(spec.configuration());
        log.reconfigure(spec.log());
        retention.reconfigure(
                spec.log().cleanup(), spec.remote(), spec.configuration().leaderEpoch());
        if (!spec.produce().equals(produceCheck.rules())) {
            produceCheck = new ProducedBatchValidator(spec.produce());
        }
        on(new ReplicaEvent.MetadataChanged(remote.configure(spec)));
        remote.tick();
    }

    /**
     * Requests a leadership transfer if a failed replica is elected. The controller may elect it until its leader has
     * removed it from the ISR.
     */
    private void declineToLead(PartitionLeaderAndIsr configuration) {
        if (configuration.isLeader()) {
            replica.failure()
                    .ifPresent(reason -> sendToController(
                            new ReplicaEffect.RequestLeadershipTransfer(configuration.leaderEpoch(), reason)));
        }
    }

    /**
     * Deletes the records below an offset; see {@link ReplicaEvent.DeletionRequested}. The callback runs once, on the
     * loop. Returns false if the loop is overloaded. Any thread.
     */
    public boolean deleteRecords(long beforeOffset, long timeoutMs, Consumer<ReplicaEffect.CompleteDeletion> callback) {
        return context.loop().tryExecute(() -> {
            if (isStopped || retention.deletes()) {
                remote.deletions().delete(beforeOffset, timeoutMs, callback);
            } else {
                callback.accept(
                        PendingProduceAndDeleteTracker.refusedDeletion(
                                ErrorCode.POLICY_VIOLATION,
                                name
                                        + ": with cleanup.policy=compact a record is deleted only when a newer record has the same key"));
            }
        });
    }

    /** Has a leader drop the committed records below an offset, also from remote storage. Any thread. */
    public void advanceStart(long offset) {
        context.loop().execute(() -> remote.deletions().advanceStart(offset));
    }

    /** Sets the hold that retention checks before it deletes. Any thread. */
    public void holdRetention(RetentionHold hold) {
        retention.hold.precede(hold);
    }

    /** Returns the current retention hold. Any thread. */
    public RetentionHold retentionHold() {
        return retention.hold;
    }

    /** Sends an event to the replica. Any thread. */
    public void deliver(ReplicaEvent event) {
        context.loop().execute(() -> on(event));
    }

    /** Sends an event to the replica, and runs a task on the loop once the event's effects are executed. */
    void deliver(ReplicaEvent event, Runnable afterwards) {
        context.loop().execute(() -> {
            on(event);
            context.loop().runWithLog(afterwards);
        });
    }

    /** Submits a batch. Returns false and drops it if the loop is overloaded. Any thread. */
    public boolean produce(ProduceBatchRequest work) {
        return context.loop().tryExecute(() -> requests.produce(work), () -> requests.refuseAsNotLeader(work));
    }

    /**
     * Submits a client's batch, which is refused if its producer is new and the broker has too many. Returns false if
     * the loop is overloaded.
     */
    public boolean produce(ProduceBatchRequest work, Supplier<Tenant> tenant, String clientId) {
        return context.loop()
                .tryExecute(
                        () -> {
                            Optional<Failure> refusal = !isStopped && replica.isLeader()
                                    ? log.refusalOfProducer(
                                            work.header(),
                                            tenant,
                                            clientId,
                                            context.loop().clock().nowMs())
                                    : Optional.empty();
                            if (refusal.isPresent()) {
                                countRefusal(ErrorCode.BUSY);
                                requests.refuse(work, refusal.get());
                            } else {
                                requests.produce(work);
                            }
                        },
                        () -> requests.refuseAsNotLeader(work));
    }

    /**
     * Takes batches that belong together, with no other batch between them. Once one is refused, those behind it are
     * refused too. Any thread; false as for {@link #produce}.
     */
    public boolean produceTogether(List<ProduceBatchRequest> works) {
        return context.loop()
                .tryExecute(() -> requests.produceTogether(works), () -> works.forEach(requests::refuseAsNotLeader));
    }

    /**
     * Writes the marker of a decision. Completes with {@code Written} once it is committed, or with {@code Refused}. It is
     * taken even by an overloaded loop, as it ends work that was accepted. Any thread.
     */
    public CompletableFuture<TransactionReply> writeMarker(TransactionalBatchInfo write, TransactionDecision decision) {
        CompletableFuture<TransactionReply> reply = new CompletableFuture<>();
        UnservedRequestTracker.Request request = unserved.begin(MARKERS);
        reply.thenAccept(written -> {
            if (written instanceof TransactionReply.Refused refused) {
                request.refused(refused.failure());
            } else {
                request.served();
            }
        });
        ProduceBatchRequest work = ProduceBatchRequest.ofMarker(
                write,
                decision,
                context.loop().clock().wallMs(),
                (outcome, logAppendTimeMs) -> reply.complete(
                        outcome instanceof ProduceOutcome.Refused refused
                                ? new TransactionReply.Refused(refused.code(), name + ": " + refused.message())
                                : new TransactionReply.Written()));
        context.loop().execute(() -> {
            boolean isMirrored = produceCheck
                    .rules()
                    .ban()
                    .filter(TopicReadOnlyReason::isMirrored)
                    .isPresent();
            if (isMirrored && !isStopped && replica.isLeader()) {
                // The producer's records were refused, and its marker would take an offset that belongs to the source.
                reply.complete(new TransactionReply.Written());
            } else {
                requests.produce(work);
            }
        });
        return reply;
    }

    // ---- a turn: all events of one batch of the loop

    private void on(ReplicaEvent event) {
        touch();
        driver.on(event);
    }

    private boolean leadsIn(int leaderEpoch) {
        return !isStopped
                && replica.isLeader()
                && replica.configuration().orElseThrow().leaderEpoch() == leaderEpoch;
    }

    private void touch() {
        ticks.wake();
        if (!isTouched) {
            isTouched = true;
            context.loopContext().touched(this);
        }
    }

    private ReplicaEvent execute(ReplicaEffect effect) {
        switch (effect) {
            case ReplicaEffect.OnLog onLog -> {
                return logEffects.execute(onLog);
            }
            case ReplicaEffect.ToPeer toPeer -> peerEffects.execute(toPeer);
            case ReplicaEffect.OfTransaction ofTransaction -> transactionEffects.execute(ofTransaction);
            case ReplicaEffect.ToClient toClient -> requests.execute(toClient);
            case ReplicaEffect.HighWatermarkChanged changed -> highWatermarkChanged();
            case ReplicaEffect.ToController toController -> sendToController(toController);
        }
        return null;
    }

    /**
     * Publishes a leader's view at once, because the produce responses that follow may be sent by another thread before
     * the turn ends.
     */
    private void highWatermarkChanged() {
        hasViewChanged = true;
        if (replica.isLeader()) {
            view = presentView();
        }
    }

    private void sendToController(ReplicaEffect.ToController effect) {
        ReplicaControllerPort proposals = context.dependencies().proposals();
        switch (effect) {
            case ReplicaEffect.ProposeIsr proposal -> proposals.proposeIsr(id(), proposal);
            case ReplicaEffect.RequestLeadershipTransfer request -> proposals.requestLeadershipTransfer(id(), request);
            case ReplicaEffect.ReportMissingRecords report -> proposals.reportMissingRecords(id(), report);
            case ReplicaEffect.FailReplica failure -> {
                LOG.error("{}: this replica stops, an invariant is broken: {}", name, failure.reason());
                hasFailed = true;
                proposals.replicaFailed(id(), failure.reason());
                stopNow();
            }
        }
    }

    /**
     * Ends the turn: lets the replica send messages and responses, starts a flush, and notifies the watchers. Loop
     * only.
     */
    void endTurn() {
        if (isStopped) {
            return;
        }
        if (!context.loop().isLogLent()) {
            on(ReplicaEvent.TurnEnded.INSTANCE);
        }
        isTouched = false;
        if (context.loop().isLogLent()) {
            // The turn ends when the log is back.
            return;
        }
        replica.configuration().ifPresent(known -> flushes.useMode(known.flushMode()));
        flushes.startIfNeeded();
        publish();
        timer.update();
        if (!isListedAsWaiting && replica.hasCommitWaits()) {
            isListedAsWaiting = true;
            context.loopContext().commitWaits(this);
        }
    }

    /** Adds the replicas that commits wait for. Returns false if none waits, which ends the listing. Loop only. */
    boolean addCommitWaitsTo(SlowCommitTally tally) {
        isListedAsWaiting = !isStopped && replica.hasCommitWaits();
        // While the log is lent, the followers' acknowledgements are not read.
        if (isListedAsWaiting && !context.loop().isLogLent()) {
            replica.addCommitWaitsTo(tally);
        }
        return isListedAsWaiting;
    }

    private void publish() {
        if (replica.failure().isPresent()) {
            hasFailed = true;
            requests.failed(replica.failure().get());
        }
        ReplicaReadBounds now = presentView();
        if (hasViewChanged || !now.equals(view)) {
            view = now;
            hasViewChanged = false;
            watchers.forEach(Runnable::run);
        }
    }

    private ReplicaReadBounds presentView() {
        int epoch =
                replica.configuration().map(PartitionLeaderAndIsr::leaderEpoch).orElse(-1);
        long highWatermark = replica.highWatermark();
        return new ReplicaReadBounds(
                role(),
                epoch,
                highWatermark,
                log.firstOffset(),
                log.lastStableOffset(highWatermark),
                replica.readReplicas());
    }

    private ReplicaReadBounds.Role role() {
        if (replica.isLeader()) {
            return ReplicaReadBounds.Role.LEADER;
        }
        return replica.servesAsFollower() ? ReplicaReadBounds.Role.FOLLOWER : ReplicaReadBounds.Role.NONE;
    }

    // ---- for the replica's host

    /** Makes the replica refuse all further work, as its log is damaged; completes then. Any thread. */
    public CompletableFuture<Void> halt(String reason) {
        deliver(new ReplicaEvent.StorageFailed(reason));
        return CompletableFuture.runAsync(() -> {}, context.loop());
    }

    /** Stops the replica and answers its open requests; completes once the log can be closed. Any thread. */
    public CompletableFuture<Void> stop() {
        context.loop().execute(this::stopNow);
        return idle;
    }

    private void stopNow() {
        if (isStopped) {
            return;
        }
        isStopped = true;
        driver.stop();
        timer.stop();
        ticks.stop();
        logEffects.recordSaver().stop();
        context.dependencies().leaders().forget(id());
        view = ReplicaReadBounds.NOTHING;
        requests.stop();
        remote.stop();
        watchers.forEach(Runnable::run);
        LOG.info("{} stopped here", name);
        context.loop().runWithLog(() -> storage.stop(() -> idle.complete(null)));
    }

    /** Does the work that depends on time alone, and returns for how long there is no more. */
    private long tick() {
        if (!context.loop().isLogLent()) {
            remote.tick();
            storage.tick();
        }
        return context.loop().isLogLent() || remote.isWaiting() ? 0 : storage.idleMs();
    }

    /**
     * Returns true if the replica rests at this monotonic time. Its checkpoint is then written, nothing holds or delays
     * its deletions, and it has had no task or event since that was found. Any thread.
     */
    public boolean isRestingAt(long nowMs) {
        return nowMs < ticks.restEndMs();
    }

    /** Reports a failed read if the cause is damage to this replica's files. Any thread. */
    public void readFailed(IOException failed) {
        if (ReplicaDependencies.StorageFailures.isOfOneReplica(failed)) {
            context.readFailed(failed);
        }
    }

    /**
     * Reports damage that no other copy can fill. The replica is refilled if another has all committed records.
     * Any thread.
     */
    public void reportUnrepairable(IOException damage) {
        if (ReplicaDependencies.StorageFailures.isOfOneReplica(damage)) {
            context.report(damage);
        }
    }

    /** Reports that a repair has set a segment aside, which must be deleted once no replica needs it. Any thread. */
    public void reportSetAside() {
        context.dependencies().failures().logSetAside();
    }

    /** Asks the controller for another leader, if this replica leads. Any thread. */
    public void transferLeadership(String reason) {
        context.loop()
                .execute(() -> replica.configuration()
                        .filter(known -> leadsIn(known.leaderEpoch()))
                        .ifPresent(known -> sendToController(
                                new ReplicaEffect.RequestLeadershipTransfer(known.leaderEpoch(), reason))));
    }

    /** Returns true if the disk recently had no room for batches from the current leader. Any thread may call this. */
    public boolean isCopyingStalled() {
        return logEffects.isCopyingStalled();
    }

    public boolean isStopped() {
        return isStopped;
    }

    /**
     * Returns true once the replica has stopped serving because of a file failure or a broken invariant. Any thread may
     * call this.
     */
    public boolean hasFailed() {
        return hasFailed;
    }

    public EventLoop loop() {
        return context.loopContext().loop();
    }

    /** The threads that may wait for this replica's disk. Any thread. */
    public DiskThreads diskThreads() {
        return context.dependencies().threads();
    }
}
