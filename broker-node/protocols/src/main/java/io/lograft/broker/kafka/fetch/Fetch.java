package io.lograft.broker.kafka.fetch;

import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.broker.budget.Pool;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.kafka.connection.Call;
import io.lograft.broker.kafka.connection.IncrementalFetch;
import io.lograft.broker.kafka.connection.IncrementalFetch.Naming;
import io.lograft.broker.kafka.connection.LogSlices;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaFields;
import io.lograft.broker.kafka.security.RequestRules;
import io.lograft.broker.replica.FetchVerdict;
import io.lograft.broker.service.offset.OffsetFinding;
import io.lograft.broker.service.read.AbortedBatches;
import io.lograft.broker.service.read.ReadBuffers;
import io.lograft.broker.service.read.ReadCursor;
import io.lograft.broker.service.read.ReadStart;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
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
final class Fetch {
    /**
     * From this version on, clients tolerate empty batches at the end of a log. The Java client needs them to reach the
     * end.
     */
    private static final int EMPTY_ENDS = 5;

    private static final int LEADERS = 12;
    private static final int TOPIC_IDS = 13;
    private static final int LEADERS_WITH_ADDRESSES = 16;

    private final FetchHandler.Environment environment;
    private final Call call;
    private final EventLoop loop;
    private final FetchRequestData request;
    private final IncrementalFetch session;
    private final ReadStart.Style style;
    private final ReadBuffers.Loan loan;
    private final Pool.Lease lease;
    private final FetchResponseData response = new FetchResponseData();
    private final List<Position> positions = new ArrayList<>();
    private final AtomicBoolean isLookQueued = new AtomicBoolean();
    private final Runnable watcher = this::wake;
    private int bytesRead;
    /** Whether a partition has more records than fit in this response, so that waiting would only slow the consumer. */
    private boolean isFull;

    private boolean hasFailure;
    private boolean isWaitOver;
    /** Null until the fetch waits. */
    private EventLoop.Timer timer;

    private boolean isEnded;

    /** Where a partition is read. */
    private static final class Position {
        final PartitionId id;
        final ReadCursor cursor;
        final PartitionData answer;
        final List<ByteBuffer> slices = new ArrayList<>();
        AbortedBatches aborted = AbortedBatches.NONE;
        int bytes;
        int bytesLeft;

        Position(PartitionId id, ReadCursor cursor, PartitionData answer, FetchPartition asked) {
            this.id = id;
            this.cursor = cursor;
            this.answer = answer;
            this.bytesLeft = asked.partitionMaxBytes();
        }
    }

    Fetch(FetchHandler.Environment environment, Call call, EventLoop loop) {
        this.environment = environment;
        this.call = call;
        this.loop = loop;
        this.request = call.request();
        this.style = call.version() >= EMPTY_ENDS ? ReadStart.Style.REQUEST : ReadStart.Style.REQUEST_WITHOUT_EMPTY_END;
        this.loan = environment.reader().buffers().loan();
        this.lease = environment.memory().lease(Tenant.of(call.caller().identity()));
        this.session = call.connection().fetchSession();
    }

    void begin() {
        call.over().thenRun(() -> loop.execute(this::release));
        Errors refusal = session.begin(request, call.version() >= TOPIC_IDS ? Naming.IDS : Naming.NAMES);
        if (refusal != Errors.NONE) {
            call.answer(response.setErrorCode(refusal.code()));
            return;
        }
        for (FetchTopic topic : session.topics(request)) {
            FetchableTopicResponse answer =
                    new FetchableTopicResponse().setTopic(topic.topic()).setTopicId(topic.topicId());
            response.responses().add(answer);
            Optional<Failure> denial =
                    RequestRules.ofTopic(call.caller(), Operation.READ, topic.topic(), topic.topicId());
            for (FetchPartition asked : topic.partitions()) {
                PartitionData partition = new PartitionData()
                        .setPartitionIndex(asked.partition())
                        .setHighWatermark(-1)
                        .setRecords(LogSlices.NONE);
                answer.partitions().add(partition);
                if (denial.isPresent()) {
                    fail(partition, denial.get().code(), Optional.empty(), -1);
                    continue;
                }
                begin(
                        environment.cluster().partition(topic.topic(), topic.topicId(), asked.partition()),
                        asked,
                        partition);
            }
        }
        isWaitOver = request.maxWaitMs() <= 0 || response.responses().isEmpty();
        look();
    }

    private void begin(PartitionId id, FetchPartition asked, PartitionData answer) {
        ReadStart start = new ReadStart(
                asked.fetchOffset(),
                asked.currentLeaderEpoch(),
                asked.lastFetchedEpoch(),
                style,
                KafkaFields.isolation(request.isolationLevel()),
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
                    .ifPresent(follower -> answer.setPreferredReadReplica(follower.value()));
        }
        positions.add(new Position(id, environment.reader().open(id, start, loop, watcher), answer, asked));
    }

    private void fail(PartitionData answer, ErrorCode code, Optional<BrokerId> leader, int leaderEpoch) {
        hasFailure = true;
        answer.setErrorCode(KafkaErrors.code(ApiKeys.FETCH, code, call.version() >= TOPIC_IDS))
                .setRecords(LogSlices.NONE);
        boolean isHinted = code == ErrorCode.NOT_LEADER || code == ErrorCode.FENCED_LEADER_EPOCH;
        if (!isHinted || leader.isEmpty() || call.version() < LEADERS) {
            return;
        }
        answer.setCurrentLeader(
                new LeaderIdAndEpoch().setLeaderId(leader.get().value()).setLeaderEpoch(leaderEpoch));
        // The rack must be that of Metadata. Java's consumer otherwise sees two brokers, whose fetches void each other.
        if (call.version() >= LEADERS_WITH_ADDRESSES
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
     * Schedules {@link #look} after a partition has changed. May be called from any thread, and repeated calls are
     * coalesced.
     */
    private void wake() {
        if (isLookQueued.compareAndSet(false, true)) {
            loop.execute(this::look);
        }
    }

    private void look() {
        isLookQueued.set(false);
        if (isEnded || !areAllJudged()) {
            return;
        }
        long startNs = System.nanoTime();
        for (Position position : positions) {
            read(position);
        }
        call.caller().chargeTime(System.nanoTime() - startNs);
        if (bytesRead >= request.minBytes() || isFull || hasFailure || isWaitOver) {
            answer();
        } else if (timer == null) {
            positions.forEach(position -> position.cursor.watch());
            timer = loop.schedule(request.maxWaitMs(), this::endWait);
            call.inTheWay().thenRun(() -> loop.execute(this::endWait));
            // Records that were committed before the watch began have not woken this fetch.
            wake();
        }
    }

    private void endWait() {
        isWaitOver = true;
        look();
    }

    /**
     * Returns whether every partition has its offsets or its error. The response waits for those even beyond the
     * client's maximum wait.
     */
    private boolean areAllJudged() {
        for (Position position : positions) {
            if (!position.cursor.isJudged()) {
                return false;
            }
        }
        return true;
    }

    private void read(Position position) {
        ReadCursor cursor = position.cursor;
        boolean hasRecords = cursor.look();
        if (position.answer.preferredReadReplica() >= 0) {
            // The client gets only the bounds, and at once, so that it can go to the follower.
            isWaitOver = true;
        } else if (hasRecords) {
            take(position);
            isFull |= bytesRead > 0 && cursor.isBehind();
        }
        position.answer
                .setHighWatermark(cursor.highWatermark())
                .setLastStableOffset(cursor.lastStableOffset())
                .setLogStartOffset(cursor.logStartOffset());
        if (cursor.isAtLostObject() && position.bytes == 0) {
            // Kafka answers the same. The fetch still waits, because clients repeat it without a pause.
            position.answer.setErrorCode(
                    KafkaErrors.code(ApiKeys.FETCH, ErrorCode.INTERNAL, call.version() >= TOPIC_IDS));
        } else if (cursor.refusal().isPresent()) {
            FetchVerdict.Refused refused = cursor.refusal().get();
            position.answer.setLogStartOffset(Math.max(refused.logStartOffset(), cursor.logStartOffset()));
            refuse(position.answer, refused);
        } else if (cursor.divergence().isPresent()) {
            OffsetFinding.Found end = cursor.divergence().get();
            hasFailure = true;
            position.answer.setDivergingEpoch(new FetchResponseData.EpochEndOffset()
                    .setEpoch(end.offsetEpoch())
                    .setEndOffset(end.offset()));
        }
    }

    /**
     * Reports a partition's error. After any partition error, KafkaJS drops the whole response and rejoins its group.
     * So an error that may persist is sent without a code if the client behaves correctly without one.
     */
    private void refuse(PartitionData answer, FetchVerdict.Refused refused) {
        if (refused.code() == ErrorCode.REMOTE_STORAGE_UNAVAILABLE) {
            // The fetch waits as if there were no records, and the next one tries the store again.
            return;
        }
        Optional<BrokerId> wayBack = wayBack(refused);
        answer.setPreferredReadReplica(wayBack.map(BrokerId::value).orElse(-1));
        if (wayBack.isPresent() && call.version() < LEADERS) {
            isWaitOver = true;
        } else {
            fail(answer, refused.code(), refused.leader(), refused.leaderEpoch());
        }
    }

    /**
     * Returns the leader as the preferred read replica, for a client that may have been redirected to this broker.
     * KafkaJS, and versions of librdkafka such as 2.0, stay at a preferred replica for five minutes unless it names
     * another. That replica may be a former leader in any rack.
     */
    private Optional<BrokerId> wayBack(FetchVerdict.Refused refused) {
        BrokerId self = environment.cluster().self();
        boolean mayHaveBeenSent = !request.rackId().isEmpty()
                && (call.version() < LEADERS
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
        int allowed = environment.memory().answerBytesMax(lease);
        int room = Math.min(position.bytesLeft, Math.clamp(request.maxBytes(), 0, allowed) - bytesRead);
        if (allowed == 0 || (room <= 0 && bytesRead > 0)) {
            return;
        }
        int takenMax = bytesRead == 0 ? environment.memory().firstBatchBytesMax(lease) : room;
        ReadCursor.Batches batches = position.cursor.read(Math.max(1, room), takenMax, loan);
        position.slices.addAll(batches.slices());
        position.aborted = position.aborted.and(batches.aborted());
        position.bytes += batches.sizeBytes();
        position.bytesLeft -= batches.sizeBytes();
        bytesRead += batches.sizeBytes();
        lease.take(batches.sizeBytes());
    }

    private void answer() {
        end();
        int bytes = 0;
        for (Position position : positions) {
            if (position.bytes > 0 && timer != null) {
                // The permission may have been revoked while the fetch waited.
                call.caller()
                        .refusal(Operation.READ, position.id.topic())
                        .ifPresent(why -> fail(position.answer, why.code(), Optional.empty(), -1));
            }
            if (position.bytes > 0 && position.answer.errorCode() == 0) {
                position.answer.setRecords(new LogSlices(position.slices, position.bytes));
                if (!position.aborted.isEmpty()) {
                    position.answer.setAbortedTransactions(abortedIn(position));
                }
                bytes += position.bytes;
                position.cursor.countSent(position.bytes);
            }
        }
        environment.metrics().fetched(bytes);
        call.caller().charge(Quota.Kind.CONSUMER_BYTE_RATE, bytes);
        session.end(response);
        call.answer(response);
    }

    /**
     * Each entry names the first batch of its transaction in this answer, and the entries are in that order. Kafka sends
     * the offsets at which the transactions began, in the order of their markers. KafkaJS then delivers aborted records,
     * because it takes at most one entry off the front of the list for each record. Other clients read both lists alike.
     */
    private static List<FetchResponseData.AbortedTransaction> abortedIn(Position position) {
        return position.aborted.firstAmong(position.slices).stream()
                .map(batch -> new FetchResponseData.AbortedTransaction()
                        .setProducerId(batch.producerId())
                        .setFirstOffset(batch.baseOffset()))
                .toList();
    }

    private void end() {
        if (!isEnded) {
            isEnded = true;
            if (timer != null) {
                timer.cancel();
            }
            positions.forEach(position -> position.cursor.close());
        }
    }

    private void release() {
        end();
        loan.close();
        lease.close();
    }
}
