package io.lograft.broker.kafka.fetch;

import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.broker.access.Caller;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.kafka.connection.FetchResponseRecords;
import io.lograft.broker.kafka.connection.FetchSessionPartition;
import io.lograft.broker.kafka.connection.IncrementalFetchSession;
import io.lograft.broker.kafka.connection.IncrementalFetchSession.Naming;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import io.lograft.broker.kafka.security.KafkaRequestAuthorizer;
import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.service.offset.OffsetLookupResult;
import io.lograft.broker.service.read.AbortedBatches;
import io.lograft.broker.service.read.FetchBufferPool;
import io.lograft.broker.service.read.FetchCursorState;
import io.lograft.broker.service.read.FetchReadResult;
import io.lograft.broker.service.read.FetchStartPosition;
import io.lograft.broker.service.read.PartitionFetchCursor;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Serves one Kafka fetch request. Responds once the client's minimum bytes are available, an error occurs, the maximum
 * wait has passed, or a request of another type is waiting behind it. Owned by: the loop passed to the constructor.
 */
final class DelayedFetch {
    /** kafka-python 2.0 fetches with an older version, and fails on a response that has only empty batches. */
    private static final int FIRST_VERSION_WITH_EMPTY_BATCHES = 5;

    /** kafka-python 2.0 and kafka-go fetch with older versions, and hand a marker to the application as a record. */
    private static final int FIRST_VERSION_WITH_END_MARKER = 11;

    private static final int FIRST_VERSION_WITH_LEADER_HINT = 12;
    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 13;
    private static final int FIRST_VERSION_WITH_ENDPOINTS = 16;

    private final FetchHandler.Environment environment;
    private final KafkaRequestContext call;
    private final EventLoop loop;
    private final FetchRequestData request;
    private final IncrementalFetchSession session;
    private final FetchStartPosition.Style style;
    private final FetchBufferPool.Loan loan;
    private final Tenant tenant;
    private final TenantFairSharePool.Lease lease;
    private final Release release;
    private final FetchResponseData response = new FetchResponseData();
    private final Map<FetchSessionPartition, Position> positions = new LinkedHashMap<>();
    private final AtomicBoolean isCheckQueued = new AtomicBoolean();

    /** The positions that the present pass has yet to read. A pass stops while the disk reads for the first of them. */
    private final SequencedSet<Position> unread = new LinkedHashSet<>();

    private final List<Position> unwatched = new ArrayList<>();

    /** Why the client may not read the last topic of the response. */
    private Optional<Failure> topicDenial = Optional.empty();

    private int bytesRead;
    /** Whether a partition has more records than fit in this response, so that waiting would only slow the consumer. */
    private boolean isFull;

    /** Whether the disk has found a batch too large for the last part of the response. Then no more partitions are read. */
    private boolean isOutOfRoom;

    /** Whether records were left out because other responses hold the memory. */
    private boolean lacksMemory;

    private boolean hasFailure;
    private boolean isWaitOver;
    /** Null until the fetch waits. */
    private EventLoop.Timer timer;

    private boolean isEnded;

    /** Where a partition is read. */
    private static final class Position {
        final PartitionId id;
        final PartitionFetchCursor cursor;
        final FetchSessionPartition partition;
        final PartitionData result;
        final List<ByteBuffer> slices = new ArrayList<>();
        AbortedBatches aborted = AbortedBatches.NONE;
        int bytes;
        int bytesLeft;

        Position(PartitionId id, PartitionFetchCursor cursor, FetchSessionPartition partition, PartitionData result) {
            this.partition = partition;
            this.id = id;
            this.cursor = cursor;
            this.result = result;
            this.bytesLeft = partition.requested().partitionMaxBytes();
        }

        void add(FetchReadResult.Batches batches) {
            slices.addAll(batches.slices());
            aborted = aborted.and(batches.aborted());
            bytes += batches.sizeBytes();
            bytesLeft -= batches.sizeBytes();
        }

        boolean isWaitingForDisk() {
            return cursor.state() instanceof FetchCursorState.WaitingForDisk;
        }
    }

    DelayedFetch(FetchHandler.Environment environment, KafkaRequestContext call, EventLoop loop) {
        this.environment = environment;
        this.call = call;
        this.loop = loop;
        this.request = call.request();
        this.style = style(call.version());
        this.loan = environment.reader().buffers().loan();
        this.tenant = Tenant.of(call.caller().identity());
        this.lease = environment.memory().lease(tenant);
        this.release = new Release(loop, loan, lease);
        this.session = call.connection().fetchSession();
    }

    private static FetchStartPosition.Style style(short version) {
        if (version >= FIRST_VERSION_WITH_END_MARKER) {
            return FetchStartPosition.Style.REQUEST_WITH_END_MARKER;
        }
        return version >= FIRST_VERSION_WITH_EMPTY_BATCHES
                ? FetchStartPosition.Style.REQUEST
                : FetchStartPosition.Style.REQUEST_WITHOUT_EMPTY_END;
    }

    void begin() {
        release.unended = this;
        call.finished().thenRun(release::schedule);
        Errors refusal =
                session.begin(request, call.version() >= FIRST_VERSION_WITH_TOPIC_IDS ? Naming.IDS : Naming.NAMES);
        if (refusal != Errors.NONE) {
            call.respond(response.setErrorCode(refusal.code()));
            return;
        }
        Caller caller = call.caller();
        session.serve(
                new IncrementalFetchSession.Conditions(
                        caller.authorizer().image(),
                        caller.identity(),
                        request.rackId(),
                        request.isolationLevel(),
                        call.version()),
                this::wake);
        session.active().forEach(this::open);
        isWaitOver = request.maxWaitMs() <= 0 || !session.hasPartitions();
        tryComplete();
    }

    /** Adds a partition to the response, and to the present pass if the client may read it. */
    private void open(FetchSessionPartition partition) {
        FetchSessionPartition.Key key = partition.key();
        PartitionData result = new PartitionData()
                .setPartitionIndex(key.partition())
                .setHighWatermark(-1)
                .setRecords(FetchResponseRecords.NONE);
        topicOf(key).partitions().add(result);
        if (topicDenial.isPresent()) {
            fail(result, topicDenial.get().code(), Optional.empty(), -1);
        } else {
            openCursor(environment.cluster().partition(key.topic(), key.topicId(), key.partition()), partition, result);
        }
    }

    /** Returns the last topic of the response, after adding and authorizing it if the partition is of another one. */
    private FetchableTopicResponse topicOf(FetchSessionPartition.Key key) {
        List<FetchableTopicResponse> topics = response.responses();
        if (topics.isEmpty()
                || !topics.getLast().topic().equals(key.topic())
                || !topics.getLast().topicId().equals(key.topicId())) {
            topics.add(new FetchableTopicResponse().setTopic(key.topic()).setTopicId(key.topicId()));
            topicDenial =
                    KafkaRequestAuthorizer.authorizeTopic(call.caller(), Operation.READ, key.topic(), key.topicId());
        }
        return topics.getLast();
    }

    private void openCursor(PartitionId id, FetchSessionPartition partition, PartitionData result) {
        FetchPartition requested = partition.requested();
        FetchStartPosition start = new FetchStartPosition(
                requested.fetchOffset(),
                requested.currentLeaderEpoch(),
                requested.lastFetchedEpoch(),
                style,
                KafkaProtocolConstants.isolation(request.isolationLevel()),
                request.rackId());
        if (!start.rack().isEmpty()) {
            // A client that knows no address of the follower would ask the leader again, and never get a record.
            environment
                    .reader()
                    .followerFor(id, start)
                    .filter(follower -> environment
                            .cluster()
                            .address(follower, call.connection().listener())
                            .isPresent())
                    .ifPresent(follower -> result.setPreferredReadReplica(follower.value()));
        }
        Position position = new Position(
                id, environment.reader().open(id, start, tenant, loop, partition::wake), partition, result);
        positions.put(partition, position);
        unread.add(position);
        unwatched.add(position);
    }

    private void fail(PartitionData result, ErrorCode code, Optional<BrokerId> leader, int leaderEpoch) {
        hasFailure = true;
        result.setErrorCode(KafkaErrors.code(ApiKeys.FETCH, code, call.version() >= FIRST_VERSION_WITH_TOPIC_IDS))
                .setRecords(FetchResponseRecords.NONE);
        boolean isHinted = code == ErrorCode.NOT_LEADER || code == ErrorCode.FENCED_LEADER_EPOCH;
        if (!isHinted || leader.isEmpty() || call.version() < FIRST_VERSION_WITH_LEADER_HINT) {
            return;
        }
        result.setCurrentLeader(
                new LeaderIdAndEpoch().setLeaderId(leader.get().value()).setLeaderEpoch(leaderEpoch));
        // The rack must be that of Metadata. Java's consumer otherwise sees two brokers, whose fetches void each other.
        if (call.version() >= FIRST_VERSION_WITH_ENDPOINTS
                && response.nodeEndpoints().find(leader.get().value()) == null) {
            environment
                    .cluster()
                    .address(leader.get(), call.connection().listener())
                    .ifPresent(address -> response.nodeEndpoints()
                            .add(new NodeEndpoint()
                                    .setNodeId(leader.get().value())
                                    .setHost(address.host())
                                    .setPort(address.port())
                                    .setRack(environment.cluster().rack(leader.get()))));
        }
    }

    /**
     * Schedules {@link #tryComplete} after a partition has changed. May be called from any thread, and repeated calls
     * are coalesced.
     */
    private void wake() {
        if (isCheckQueued.compareAndSet(false, true)) {
            loop.execute(this::tryComplete);
        }
    }

    private void tryComplete() {
        isCheckQueued.set(false);
        if (isEnded) {
            return;
        }
        if (unread.isEmpty()) {
            session.takeWoken().forEach(this::addToPass);
        }
        if (!areAllValidated() || !continuePass()) {
            return;
        }
        if (bytesRead >= request.minBytes() || isFull || hasFailure || isWaitOver) {
            respond();
        } else {
            awaitChanges();
        }
    }

    private void addToPass(FetchSessionPartition partition) {
        Position position = positions.get(partition);
        if (position == null) {
            open(partition);
        } else {
            unread.add(position);
        }
    }

    private void awaitChanges() {
        if (timer == null) {
            timer = loop.schedule(request.maxWaitMs(), this::endWait);
            call.blockingOthers().thenRun(() -> loop.execute(this::endWait));
        }
        for (Position position : unwatched) {
            position.cursor.watch();
            if (!position.cursor.isUpToDate()) {
                // Records that were committed before the watch began have not woken this fetch.
                position.partition.wake();
            }
        }
        unwatched.clear();
        if (session.hasWoken()) {
            // Partitions may have changed while the pass was waiting.
            wake();
        }
    }

    /** Reads the unread positions. Returns false if it has to wait for the disk, which then wakes the fetch. */
    private boolean continuePass() {
        long startNs = System.nanoTime();
        long diskTimeNs = 0;
        while (!unread.isEmpty() && !unread.getFirst().isWaitingForDisk()) {
            Position position = unread.getFirst();
            position.partition.polling();
            read(position);
            diskTimeNs += position.cursor.takeDiskTimeNs();
            if (!position.isWaitingForDisk()) {
                unread.removeFirst();
            }
        }
        call.caller().chargeTime(System.nanoTime() - startNs + diskTimeNs);
        return unread.isEmpty();
    }

    private void endWait() {
        if (isEnded) {
            return;
        }
        isWaitOver = true;
        // A partition that got no memory may get some now.
        positions.values().stream()
                .filter(position -> position.cursor.isBehind())
                .forEach(unread::add);
        tryComplete();
    }

    /**
     * Returns whether every partition has its offsets or its error. The response waits for those even beyond the
     * client's maximum wait.
     */
    private boolean areAllValidated() {
        for (Position position : unread) {
            if (!position.cursor.isValidated()) {
                return false;
            }
        }
        return true;
    }

    private void read(Position position) {
        PartitionFetchCursor cursor = position.cursor;
        boolean hasRecords = cursor.poll();
        if (position.result.preferredReadReplica() >= 0) {
            // The client gets only the bounds, and at once, so that it can go to the follower.
            isWaitOver = true;
        } else if (hasRecords) {
            take(position);
            isFull |= bytesRead > 0 && cursor.isBehind() && !position.isWaitingForDisk();
        }
        position.result
                .setHighWatermark(cursor.highWatermark())
                .setLastStableOffset(cursor.lastStableOffset())
                .setLogStartOffset(cursor.logStartOffset());
        if (cursor.state() instanceof FetchCursorState.Refused refused) {
            reportRefusal(position, refused);
        } else if (cursor.divergence().isPresent()) {
            OffsetLookupResult.Found end = cursor.divergence().get();
            hasFailure = true;
            position.result.setDivergingEpoch(new FetchResponseData.EpochEndOffset()
                    .setEpoch(end.offsetEpoch())
                    .setEndOffset(end.offset()));
        }
    }

    private void reportRefusal(Position position, FetchCursorState.Refused refused) {
        FetchDecision.Refused why = refused.why();
        if (refused.isAtLostObject() && position.bytes == 0) {
            // Kafka answers the same. The fetch still waits, because clients repeat it without a pause.
            position.result.setErrorCode(KafkaErrors.code(
                    ApiKeys.FETCH, ErrorCode.INTERNAL, call.version() >= FIRST_VERSION_WITH_TOPIC_IDS));
        } else if (why.code() == ErrorCode.RECORDS_DAMAGED) {
            // This fetch waits too. An error would make the client drop the records before the range.
            if (position.bytes == 0) {
                position.result.setErrorCode(KafkaErrors.code(ApiKeys.FETCH, ErrorCode.RECORDS_DAMAGED));
            }
        } else {
            position.result.setLogStartOffset(Math.max(why.logStartOffset(), position.cursor.logStartOffset()));
            refuse(position.result, why);
        }
    }

    /**
     * Reports a partition's error. After any partition error, KafkaJS drops the whole response and rejoins its group.
     * So an error that may persist is sent without a code if the client behaves correctly without one.
     */
    private void refuse(PartitionData result, FetchDecision.Refused refused) {
        if (refused.code() == ErrorCode.REMOTE_STORAGE_UNAVAILABLE) {
            // The fetch waits as if there were no records, and the next one tries the store again.
            return;
        }
        Optional<BrokerId> redirect = redirectToLeader(refused);
        result.setPreferredReadReplica(redirect.map(BrokerId::value).orElse(-1));
        if (redirect.isPresent() && call.version() < FIRST_VERSION_WITH_LEADER_HINT) {
            isWaitOver = true;
        } else {
            fail(result, refused.code(), refused.leader(), refused.leaderEpoch());
        }
    }

    /**
     * Returns the leader as the preferred read replica, for a client that may have been redirected to this broker.
     * KafkaJS, and versions of librdkafka such as 2.0, stay at a preferred replica for five minutes unless it names
     * another. That replica may be a former leader in any rack.
     */
    private Optional<BrokerId> redirectToLeader(FetchDecision.Refused refused) {
        BrokerId self = environment.cluster().self();
        boolean mayHaveBeenSent = !request.rackId().isEmpty()
                && (call.version() < FIRST_VERSION_WITH_LEADER_HINT
                        || request.rackId().equals(environment.cluster().rack(self)));
        return refused.leader()
                .filter(leader -> mayHaveBeenSent && refused.code() == ErrorCode.NOT_LEADER && !leader.equals(self));
    }

    /**
     * Reads a partition's batches. Only the first batch of a response may exceed the client's limits (KIP-74), or a
     * large batch would block its consumer forever. That batch waits only while the user's other responses leave no
     * memory for it.
     */
    private void take(Position position) {
        int allowed = environment.memory().responseBytesMax(lease);
        int responseRoom = isOutOfRoom ? 0 : Math.clamp(request.maxBytes(), 0, allowed) - bytesRead;
        int room = Math.min(position.bytesLeft, responseRoom);
        boolean hadDiskResult = position.cursor.hasDiskResult();
        // A read that went on at the disk may have begun with a compacted batch that has no record for the client.
        boolean isFirst = bytesRead == (hadDiskResult ? position.bytes : 0);
        if (allowed == 0 || (room <= 0 && !isFirst)) {
            lacksMemory |= allowed == 0;
            position.cursor.dropDiskRead();
            return;
        }
        int takenMax = isFirst ? environment.memory().firstBatchBytesMax(lease) : room;
        int takenBytes = switch (position.cursor.read(Math.max(1, room), takenMax, loan)) {
            case FetchReadResult.Batches batches -> {
                position.add(batches);
                yield batches.sizeBytes();
            }
            case FetchReadResult.TooLarge _ -> {
                lacksMemory |= isFirst && takenMax < Integer.MAX_VALUE;
                yield 0;
            }
            case FetchCursorState _ -> 0;
        };
        // Each further partition would wait for a turn at the disk, most likely to learn the same.
        isOutOfRoom |= hadDiskResult
                && takenBytes == 0
                && responseRoom < bytesRead
                && position.cursor.state() instanceof FetchCursorState.Clear;
        bytesRead += takenBytes;
        lease.take(takenBytes);
    }

    private void respond() {
        end();
        int bytes = 0;
        for (Position position : positions.values()) {
            if (position.bytes > 0 && timer != null) {
                // The permission may have been revoked while the fetch waited.
                call.caller()
                        .authorize(Operation.READ, position.id.topic())
                        .ifPresent(why -> fail(position.result, why.code(), Optional.empty(), -1));
            }
            if (position.bytes > 0 && position.result.errorCode() == 0) {
                int sentBytes = setRecords(position);
                bytes += sentBytes;
                position.cursor.countSent(sentBytes);
            }
            boolean isQuiet = position.bytes == 0
                    && position.result.errorCode() == 0
                    && position.result.preferredReadReplica() < 0;
            if (!isQuiet || !session.tryKeep(position.partition, position.cursor, loop)) {
                position.cursor.close();
            }
        }
        if (bytes > 0) {
            environment.memory().sending(call, lease);
        } else if (lacksMemory) {
            environment.memory().waiting(tenant, lease);
        }
        environment.metrics().fetched(bytes);
        call.caller().charge(Quota.Kind.CONSUMER_BYTE_RATE, bytes);
        session.end(response);
        call.respond(response);
    }

    /** Puts the batches that were read into the partition's result, and returns their size. */
    private static int setRecords(Position position) {
        if (position.aborted.isEmpty()) {
            position.result.setRecords(new FetchResponseRecords(position.slices, position.bytes));
            return position.bytes;
        }
        AbortedBatches.Listing listing = position.aborted.listIn(position.slices);
        position.result.setRecords(new FetchResponseRecords(listing.slices(), listing.sizeBytes()));
        position.result.setAbortedTransactions(abortedIn(listing));
        return listing.sizeBytes();
    }

    /**
     * Each entry names the first batch of its transaction in this answer, and the entries are in that order. Kafka sends
     * the offsets at which the transactions began, in the order of their markers. KafkaJS then delivers aborted records,
     * because it takes at most one entry off the front of the list for each record. Other clients read both lists alike.
     */
    private static List<FetchResponseData.AbortedTransaction> abortedIn(AbortedBatches.Listing listing) {
        return listing.firstBatches().stream()
                .map(batch -> new FetchResponseData.AbortedTransaction()
                        .setProducerId(batch.producerId())
                        .setFirstOffset(batch.baseOffset()))
                .toList();
    }

    private void end() {
        if (!isEnded) {
            isEnded = true;
            release.unended = null;
            if (timer != null) {
                timer.cancel();
            }
        }
    }

    /** Ends a fetch whose connection has ended. */
    private void cancel() {
        end();
        positions.values().forEach(position -> position.cursor.close());
    }

    /**
     * Gives the memory back once the response is sent or dropped. It does not refer to a fetch that has ended, because
     * that would keep an unread response in the heap, beside its copy in the network buffers.
     */
    private static final class Release {
        private final EventLoop loop;
        private final FetchBufferPool.Loan loan;
        private final TenantFairSharePool.Lease lease;

        /** Null once the fetch has ended. */
        private DelayedFetch unended;

        Release(EventLoop loop, FetchBufferPool.Loan loan, TenantFairSharePool.Lease lease) {
            this.loop = loop;
            this.loan = loan;
            this.lease = lease;
        }

        void schedule() {
            loop.execute(() -> {
                if (unended != null) {
                    unended.cancel();
                }
                loan.close();
                lease.close();
            });
        }
    }
}
