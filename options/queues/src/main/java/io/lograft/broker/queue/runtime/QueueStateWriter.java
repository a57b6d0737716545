package io.lograft.broker.queue.runtime;

import com.google.protobuf.UnsafeByteOperations;
import io.lograft.broker.queue.partition.QueuePartitionCore;
import io.lograft.broker.queue.partition.QueueStateWrite;
import io.lograft.broker.queue.store.RedriveProgressCodec;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.QueueHeadValue;
import io.lograft.proto.v1.QueuePage;
import io.lograft.proto.v1.QueueWrite;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiConsumer;

/**
 * Persists the state changes of a queue on one partition to {@code __share_group_state}, one write at a time. Responses
 * to consumers wait here until the changes that they confirm are stored. A write with an unknown outcome is resent
 * unchanged.
 *
 * <p>Writes are rejected once a newer partition leader has loaded the state. So an accepted write proves that no
 * successor had taken over when the write began. The leader needs a recent proof to hand out records. Otherwise a
 * paused or isolated leader would deliver records that were already finished under its successor.
 *
 * <p>Owned by: the queue's loop.
 */
final class QueueStateWriter {
    /** How long a proof holds, from the beginning of its write. A new leader waits as long after its load. */
    static final long LEADERSHIP_PROOF_MS = 1_000;

    private static final long RETRY_BACKOFF_MS = 100;
    private static final long RESPONSE_TIMEOUT_MS = 5_000;

    /** How long the scan's progress may stay unstored if nothing waits for it. */
    private static final long LAZY_MS = 1_000;

    private record Waiting(long change, long deadlineMs, BiConsumer<ErrorCode, String> response) {}

    private final QueuePartitionLeadership term;
    private final QueuePartitionCore core;
    private final long fence;
    private final Runnable progressed;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private long writeCount;
    private boolean isWriting;
    private long begunAtMs;
    private long provenUntilMs = Long.MIN_VALUE;
    private boolean isProofWanted;
    private String failure = "";

    QueueStateWriter(
            QueuePartitionLeadership term, QueuePartitionCore core, QueueHeadValue stored, Runnable progressed) {
        this.term = term;
        this.core = core;
        this.fence = stored.getFence();
        this.writeCount = stored.getWriteCount();
        this.progressed = progressed;
        this.begunAtMs = term.loop.clock().nowMs();
    }

    /** Calls back with NONE once the changes so far are persisted, or with the reason why that is unknown. */
    void whenStored(BiConsumer<ErrorCode, String> response) {
        if (core.isStored(core.awaitedChange())) {
            response.accept(ErrorCode.NONE, "");
        } else {
            waiting.add(new Waiting(core.awaitedChange(), term.loop.clock().nowMs() + RESPONSE_TIMEOUT_MS, response));
        }
    }

    /**
     * Returns true while it is certain that no newer partition leader has leased a record or confirmed anything to a
     * consumer.
     */
    boolean isLeadershipProven(long nowMs) {
        return nowMs < provenUntilMs;
    }

    /** Requests a write, even if nothing has changed, to prove that this broker still leads. */
    void proveLeadership() {
        isProofWanted = true;
    }

    void flush(long nowMs) {
        while (!waiting.isEmpty() && waiting.peek().deadlineMs() <= nowMs) {
            waiting.poll().response().accept(ErrorCode.REQUEST_TIMED_OUT, blockedReason(nowMs));
        }
        boolean isLazyDue = core.hasChanges() && nowMs - begunAtMs >= LAZY_MS;
        if (!isWriting && (core.isWriteUrgent() || isProofWanted || isLazyDue)) {
            isWriting = true;
            begunAtMs = nowMs;
            QueueStateWrite write = core.beginWrite();
            send(write, message(write));
        }
    }

    private AskAboutQueueRequest message(QueueStateWrite write) {
        QueueWrite.Builder message =
                QueueWrite.newBuilder().setFence(fence).setNumber(++writeCount).setState(term.encode(write.head()));
        write.pages()
                .forEach((number, bytes) -> message.addPages(
                        QueuePage.newBuilder().setNumber(number).setContent(UnsafeByteOperations.unsafeWrap(bytes))));
        write.redriven().forEach((letters, place) -> message.addRedriven(RedriveProgressCodec.message(letters, place)));
        return term.newRequest().setWrite(message).build();
    }

    private void send(QueueStateWrite write, AskAboutQueueRequest message) {
        term.when(term.store(message), response -> {
            failure = response.getFailure().getMessage();
            switch (QueuePeerMessageCodec.error(response)) {
                case NONE -> stored(write);
                case FENCED_LEADER_EPOCH -> term.end(ErrorCode.NOT_LEADER, failure);
                default -> term.after(RETRY_BACKOFF_MS, () -> send(write, message));
            }
        });
    }

    private void stored(QueueStateWrite write) {
        isWriting = false;
        isProofWanted = false;
        provenUntilMs = begunAtMs + LEADERSHIP_PROOF_MS;
        core.stored(write);
        while (!waiting.isEmpty() && core.isStored(waiting.peek().change())) {
            waiting.poll().response().accept(ErrorCode.NONE, "");
        }
        progressed.run();
    }

    boolean isIdle() {
        return !isWriting && !core.hasChanges();
    }

    /** Why acknowledgements are not confirmed; empty if they are. */
    String blockedReason(long nowMs) {
        if (!failure.isEmpty()) {
            return "the queue's state cannot be stored: " + failure;
        }
        return isWriting && nowMs - begunAtMs >= LAZY_MS
                ? "the queue's state is stored slowly: a write has taken " + (nowMs - begunAtMs) + " ms so far"
                : "";
    }

    void abandon(ErrorCode code, String message) {
        while (!waiting.isEmpty()) {
            waiting.poll().response().accept(code, message);
        }
    }
}
