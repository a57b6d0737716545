package io.lograft.broker.gateway;

import com.google.protobuf.ByteString;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.LogRecord;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.SubscribeResponse;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.WireBytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker's poll loop for one gRPC Subscribe stream. On such a stream, the broker runs a consumer on behalf of a
 * client of the simple API.
 *
 * <p>The loop sends the client as many bytes of records as the client has asked for (its credit), and notifies it of
 * rebalances. In return, the client sends offset commits, and confirms when it is done with revoked partitions. At most
 * the records of one poll are in memory, plus what the consumer has prefetched. Owned by: the stream's thread.
 */
final class SubscribePollLoop implements SubscribeStreamReader.AssignmentListener {
    private static final Logger LOG = LoggerFactory.getLogger(SubscribePollLoop.class);
    // Below the 4 MiB that gRPC clients take in one message unless told otherwise.
    private static final int MESSAGE_BYTES_MAX = 3 << 20;
    /** Packing copies the records, so it takes fewer at a time. */
    private static final int PACKED_BYTES_MAX = 1 << 20;

    private static final long POLL_MS = 1_000;
    /** A poll does not return when it has only passed the last offsets, so a stream that ends looks more often. */
    private static final long POLL_MS_UNTIL_END = 100;
    /**
     * If the client takes no more records for this long the reader is paused, and only keeps up its group membership. A
     * pause drops what the reader has prefetched, so a client whose credit is on its way must not cause one.
     */
    private static final long STALL_MS = 200;
    /** After this long without progress a stream gives its records back if another reader needs the memory. */
    private static final long YIELD_MS = 1_000;

    private final SimpleApiSubscribeSession session;
    private final Function<SubscribeRequest.Start, SubscribeStreamReader> readers;
    private final LongSupplier clockNs;
    private final ArrayDeque<ConsumerRecord> pending = new ArrayDeque<>();
    private final Set<TopicPartition> assigned = new HashSet<>();
    private final Set<TopicPartition> releasing = new HashSet<>();
    /** The assigned partitions that the client has paused. */
    private final Set<TopicPartition> held = new HashSet<>();

    /** The topics of the partitions that the client has lost, and not released. Its commits may still be for those. */
    private final Map<TopicPartition, TopicId> unreleased = new HashMap<>();

    private SubscribeStreamOffsetCommitter commits;
    private SubscribeStreamReader reader;
    private SubscribeRequest.Start start;
    private SubscribeClientProgress progress;
    private boolean hasGroup;
    private long creditBytes;
    /** Whether all partitions are paused, because the client takes no records. */
    private boolean isPaused;

    private boolean isEndReported;
    private boolean isLeaving;
    private long lastSentMs;
    private long lastPolledMs;

    SubscribePollLoop(
            SimpleApiSubscribeSession session,
            Function<SubscribeRequest.Start, SubscribeStreamReader> readers,
            LongSupplier clockNs) {
        this.session = session;
        this.readers = readers;
        this.clockNs = clockNs;
        this.lastSentMs = nowMs();
        this.lastPolledMs = lastSentMs;
    }

    /** Serves the stream until it ends. */
    void run() {
        session.serve("Subscribe", () -> {
            start = session.awaitStart();
            if (start != null) {
                serve();
            }
            session.complete();
        });
    }

    private void serve() throws InterruptedException {
        hasGroup = !start.getGroup().isEmpty();
        progress = new SubscribeClientProgress(start);
        creditBytes = start.getCreditBytes();
        reader = readers.apply(start);
        try {
            commits = new SubscribeStreamOffsetCommitter(session, reader);
            session.setWaker(reader::wakeUp);
            if (start.getReportStart()) {
                session.send(SubscribeResponse.newBuilder().setStarted(true).build());
            }
            reader.begin(this);
            while (!session.hasEnded()) {
                session.drain(this::onRequest);
                commits.sendDone();
                endIfStuck();
                sendRecords();
                reportEnd();
                reader.reportCredit(creditBytes);
                pollOrWait();
            }
            session.drain(this::onRequest);
            if (!session.isClosed()) {
                commits.awaitAll();
            }
        } finally {
            isLeaving = true;
            session.setWaker(null);
            reader.close();
        }
    }

    private void onRequest(SubscribeRequest request) {
        progress.received(request, nowMs());
        switch (request.getMessageCase()) {
            case CREDIT_BYTES -> addCredit(request.getCreditBytes());
            case COMMIT -> commits.commit(request.getCommit(), this::mayCommit);
            case RELEASE ->
                request.getRelease().getPartitionsList().forEach(p -> released(SimpleApiRecordConverter.partition(p)));
            case SEEK -> seek(request.getSeek());
            case PAUSE -> pause(assignedAmong(request.getPause()));
            case RESUME -> resume(assignedAmong(request.getResume()));
            case START, MESSAGE_NOT_SET -> throw new IllegalStateException("was handled when it came: " + request);
        }
    }

    private long nowMs() {
        return clockNs.getAsLong() / 1_000_000;
    }

    private void endIfStuck() {
        if (progress.isStuck(nowMs()) && !session.hasEnded()) {
            String cause = "a member of group '" + start.getGroup() + "' has shown no progress for its maximum poll"
                    + " interval of " + start.getMaxPollIntervalMs() + " ms, so its partitions go to other members";
            LOG.info("ending a Subscribe stream: {}", cause);
            session.end(GrpcErrors.exception(
                    ErrorCode.UNAVAILABLE, cause + "; raise the interval if its handler is only slow"));
        }
    }

    private void reportEnd() {
        if (!isEndReported && pending.isEmpty() && reader.isAtEnd()) {
            isEndReported = true;
            session.send(SubscribeResponse.newBuilder().setAtEnd(true).build());
        }
    }

    private void seek(SubscribeRequest.Seek request) {
        Map<TopicPartition, SubscribeRequest.SeekTarget> targets = new HashMap<>();
        request.getTargetsList().forEach(target -> targets.put(SimpleApiRecordConverter.partition(target), target));
        targets.keySet().retainAll(assigned);
        takePending(targets.keySet());
        try {
            session.send(SimpleApiRecordConverter.sought(request, reader.seek(targets)));
        } catch (LograftException e) {
            failed(e);
        }
        isEndReported = false;
        read(targets.keySet()); // The reader pauses a partition at its end.
    }

    private Set<TopicPartition> assignedAmong(SubscribeRequest.Partitions request) {
        return request.getPartitionsList().stream()
                .map(SimpleApiRecordConverter::partition)
                .filter(assigned::contains)
                .collect(Collectors.toSet());
    }

    private void pause(Set<TopicPartition> partitions) {
        held.addAll(partitions);
        reader.hold(partitions, takePending(partitions));
    }

    private void resume(Set<TopicPartition> partitions) {
        held.removeAll(partitions);
        read(partitions);
    }

    /** Lets the reader fetch these partitions, unless the client has paused them or takes no records. */
    private void read(Set<TopicPartition> partitions) {
        if (!isPaused) {
            reader.resume(
                    partitions.stream().filter(each -> !held.contains(each)).toList());
        }
    }

    private boolean mayCommit(TopicPartition partition) {
        return assigned.contains(partition) || releasing.contains(partition);
    }

    private boolean isUnreleasedInAnotherTopic(TopicPartition partition) {
        TopicId former = unreleased.get(partition);
        return former != null && !reader.topicId(partition).equals(Optional.of(former));
    }

    private void released(TopicPartition partition) {
        releasing.remove(partition);
        unreleased.remove(partition);
    }

    private void addCredit(long bytes) {
        creditBytes = bytes > Long.MAX_VALUE - Math.max(creditBytes, 0) ? Long.MAX_VALUE : creditBytes + bytes;
    }

    private boolean mayPoll() {
        return pending.isEmpty() && creditBytes > 0 && session.isReady();
    }

    private void pollOrWait() throws InterruptedException {
        if (mayPoll()) {
            if (isPaused) {
                isPaused = false;
                read(assigned);
            }
            poll(start.getUntilEnd() && !isEndReported ? POLL_MS_UNTIL_END : POLL_MS);
        } else if (nowMs() - lastSentMs >= YIELD_MS && reader.isMemoryWanted()) {
            reader.pauseAndRewind(pending);
            pending.clear();
            isPaused = true;
            poll(POLL_MS);
        } else if (isPaused) {
            poll(POLL_MS);
        } else if (!hasGroup) {
            session.await(POLL_MS);
        } else if (nowMs() - lastPolledMs < STALL_MS) {
            session.await(lastPolledMs + STALL_MS - nowMs());
        } else {
            isPaused = true;
            reader.pause(assigned);
        }
    }

    private void poll(long waitMs) {
        try {
            pending.addAll(reader.poll(waitMs));
        } catch (LograftException e) {
            // The reader retries transient failures, but without a group a deleted topic would stay assigned forever.
            boolean isGone = e.code() == ErrorCode.UNKNOWN_TOPIC || e.code() == ErrorCode.UNKNOWN_PARTITION;
            // A damaged batch stays where it is until the client skips it.
            boolean isStuck = e.code() == ErrorCode.CORRUPT_BATCH;
            // A damaged range comes as a warning, so that the client keeps its other partitions.
            boolean mayPass = e.code().isRetriable() || e.code() == ErrorCode.RECORDS_DAMAGED;
            if (!mayPass || isStuck || (isGone && !hasGroup)) {
                throw e;
            }
        }
        lastPolledMs = nowMs();
    }

    /** Sends as many records as the client takes, several to a message. */
    private void sendRecords() {
        while (!pending.isEmpty() && creditBytes > 0 && session.isReady()) {
            long creditBefore = creditBytes;
            SubscribeResponse.Builder response = SubscribeResponse.newBuilder().setMembership(reader.membership());
            if (start.getAcceptsPackedRecords()) {
                SubscribeRecordPacker.addTo(
                        response,
                        takeForMessage(Function.identity(), SubscribeRecordPacker::sizeBytes, PACKED_BYTES_MAX));
            } else {
                response.addAllRecords(takeForMessage(
                        SimpleApiRecordConverter::fromSdk, LogRecord::getSerializedSize, MESSAGE_BYTES_MAX));
            }
            long used = creditBefore - creditBytes;
            session.send(response.setCreditUsed(used).build());
            lastSentMs = nowMs();
            progress.sent(used, lastSentMs);
        }
    }

    /** Takes and converts the records of one message, at least one, and subtracts their sizes from the credit. */
    private <T> List<T> takeForMessage(Function<ConsumerRecord, T> convert, ToIntFunction<T> sizeBytes, int bytesMax) {
        List<T> records = new ArrayList<>(pending.size());
        long size = 0;
        while (!pending.isEmpty() && creditBytes > 0) {
            T record = convert.apply(pending.peek());
            int next = sizeBytes.applyAsInt(record);
            if (size > 0 && size + next > bytesMax) {
                break;
            }
            pending.remove();
            records.add(record);
            size += next;
            creditBytes -= next;
        }
        return records;
    }

    @Override
    public void assigned(Map<TopicPartition, Long> offsets) {
        Optional<TopicPartition> ambiguous = offsets.keySet().stream()
                .filter(this::isUnreleasedInAnotherTopic)
                .findFirst();
        if (ambiguous.isPresent()) {
            // A commit has only the topic's name, so a late one would skip records of the new topic.
            session.end(GrpcErrors.exception(
                    ErrorCode.UNAVAILABLE,
                    "topic " + ambiguous.get().topic()
                            + " was recreated or restored after this stream had lost it; subscribe again"));
            return;
        }
        assigned.addAll(offsets.keySet());
        isEndReported = false;
        if (isPaused) {
            reader.pause(offsets.keySet());
        }
        SubscribeResponse.Builder response = SubscribeResponse.newBuilder();
        offsets.forEach((partition, offset) -> response.addAssigned(SubscribeResponse.AssignedPartition.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setOffset(offset)
                .setTopicId(reader.topicId(partition).map(WireBytes::topicId).orElse(ByteString.EMPTY))));
        session.send(response.build());
    }

    /** Notifies the client, and waits until it has released the partitions or the release timeout has passed. */
    @Override
    public void revoked(Set<TopicPartition> partitions) {
        drop(partitions);
        if (isLeaving || session.isClosed()) {
            return;
        }
        // A client that has ended its stream releases nothing, but may have sent commits before.
        releasing.addAll(partitions);
        SubscribeResponse.Builder response = SubscribeResponse.newBuilder();
        partitions.forEach(partition -> response.addRevoked(SimpleApiRecordConverter.partition(partition)));
        session.send(response.build());
        try {
            awaitRelease();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        commits.sendDone();
        if (!releasing.isEmpty() && !session.hasEnded()) {
            sendLost(releasing);
        }
        releasing.clear();
    }

    private void awaitRelease() throws InterruptedException {
        long leftMs = progress.releaseTimeoutMs();
        long deadlineMs = nowMs() + leftMs;
        while (!releasing.isEmpty() && leftMs > 0 && !session.hasEnded()) {
            session.await(Math.min(leftMs, POLL_MS));
            session.drain(this::onRequest);
            commits.sendDone();
            endIfStuck();
            leftMs = deadlineMs - nowMs();
        }
        // The next member begins where these commits say.
        session.drain(this::onRequest);
        if (!session.isClosed()) {
            commits.awaitAll();
        }
    }

    @Override
    public void lost(Set<TopicPartition> partitions) {
        drop(partitions);
        if (!isLeaving) {
            sendLost(partitions);
        }
    }

    /**
     * No warning is kept for a client that does not read, because it is repeated while its cause lasts. Skipped records
     * are reported only once, but they are noticed only while the client reads.
     */
    @Override
    public void warn(String warning) {
        if (!isPaused || session.isReady()) {
            session.send(SubscribeResponse.newBuilder().setWarning(warning).build());
        }
    }

    @Override
    public void failed(LograftException failure) {
        session.end(GrpcErrors.exception(failure.failure()));
    }

    private void sendLost(Set<TopicPartition> partitions) {
        partitions.forEach(partition -> reader.topicId(partition).ifPresent(id -> unreleased.put(partition, id)));
        SubscribeResponse.Builder response = SubscribeResponse.newBuilder();
        partitions.forEach(partition -> response.addLost(SimpleApiRecordConverter.partition(partition)));
        session.send(response.build());
    }

    private void drop(Set<TopicPartition> partitions) {
        assigned.removeAll(partitions);
        held.removeAll(partitions);
        isEndReported = false;
        takePending(partitions);
    }

    /** Removes and returns the unsent records of these partitions. */
    private List<ConsumerRecord> takePending(Set<TopicPartition> partitions) {
        Predicate<ConsumerRecord> isTaken = record -> partitions.contains(record.topicPartition());
        List<ConsumerRecord> taken = pending.stream().filter(isTaken).toList();
        pending.removeIf(isTaken);
        return taken;
    }
}
