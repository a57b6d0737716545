package io.lograft.broker.queue.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.Allowance;
import io.lograft.broker.queue.Company;
import io.lograft.broker.queue.Grant;
import io.lograft.broker.queue.LeaseHolder;
import io.lograft.broker.queue.LeasedSpan;
import io.lograft.broker.queue.OffsetSpan;
import io.lograft.broker.queue.QueueCommand;
import io.lograft.broker.queue.QueuePolicy;
import io.lograft.broker.queue.QueueReport;
import io.lograft.broker.queue.QueueStatus;
import io.lograft.broker.queue.QueueTime;
import io.lograft.broker.queue.ScanRules;
import io.lograft.broker.queue.Settled;
import io.lograft.broker.queue.Settlement;
import io.lograft.broker.queue.WorkerKind;
import io.lograft.model.Isolation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** A queue's partition with a log, a store and a clock in memory. Settlements are stored at once, unless it is told not to. */
final class DrivenQueue {
    static final long START_MS = 1_700_000_000_000L;
    static final int LEASE_MS = 30_000;

    final MemoryQueueLog log = new MemoryQueueLog();
    final SortedMap<Long, ByteBuffer> pages = new TreeMap<>();
    QueuePartition core;
    long nowMs;
    long wallMs = START_MS;
    boolean isStoring = true;
    private QueuePolicy policy;
    private byte[] head;

    DrivenQueue(QueuePolicy policy) {
        this.policy = policy;
        head = QueueHead.at(0, -1, policy.rules()).encode();
        failOver();
    }

    static QueuePolicy policy(boolean isOrdered, int attemptsMax, long backoffMs, String deadLetterTopic) {
        return new QueuePolicy(
                new ScanRules(isOrdered, true, Isolation.COMMITTED, true),
                new QueuePolicy.Retries(attemptsMax, backoffMs, 4 * backoffMs),
                LEASE_MS,
                true,
                2_000,
                1_000_000,
                deadLetterTopic);
    }

    static DrivenQueue unordered() {
        return new DrivenQueue(policy(false, 5, 0, ""));
    }

    static DrivenQueue ordered() {
        return new DrivenQueue(policy(true, 100, 1_000, ""));
    }

    static LeaseHolder kafka(String member) {
        return new LeaseHolder(member, WorkerKind.KAFKA);
    }

    static LeaseHolder sdk(String member) {
        return new LeaseHolder(member, WorkerKind.NATIVE);
    }

    void configure(QueuePolicy newer) {
        policy = newer;
        core.configure(newer, Long.MAX_VALUE);
    }

    QueueTime time() {
        return new QueueTime(nowMs, wallMs);
    }

    Map<LeaseHolder, List<OffsetSpan>> pass(long ms) {
        nowMs += ms;
        wallMs += ms;
        Map<LeaseHolder, List<OffsetSpan>> lost = core.tick(time());
        storeIfOn();
        return lost;
    }

    /** Asks as a waiting call does: again, for as long as the partition has more to look at. */
    List<LeasedSpan> lease(LeaseHolder worker, int recordsMax) {
        while (true) {
            Grant grant = core.acquire(worker, Allowance.exactly(recordsMax), time());
            boolean wasWaiting = isStoring && core.isWriteUrgent();
            boolean isCutShort = core.isCutShort();
            storeIfOn();
            if (!grant.spans().isEmpty() || !(wasWaiting || isCutShort)) {
                return grant.spans();
            }
        }
    }

    /** Asks once, as the SDK does. */
    Grant ask(LeaseHolder worker, int recordsMax, Company company) {
        Grant grant = core.acquire(worker, Allowance.exactly(recordsMax).withIsolation(company), time());
        storeIfOn();
        return grant;
    }

    List<Long> take(LeaseHolder worker, int recordsMax) {
        return lease(worker, recordsMax).stream()
                .flatMap(span ->
                        LongStream.rangeClosed(span.first(), span.last()).boxed())
                .toList();
    }

    Settled settle(LeaseHolder worker, Settlement.Kind kind, List<Long> offsets) {
        Settled settled = core.settle(
                worker,
                offsets.stream()
                        .map(offset -> new Settlement(offset, offset, kind))
                        .toList(),
                time());
        storeIfOn();
        return settled;
    }

    Settled settle(LeaseHolder worker, Settlement.Kind kind, long offset) {
        return settle(worker, kind, List.of(offset));
    }

    /** Accepts all that can be had now, and returns it in the order of delivery. */
    List<Long> drain(LeaseHolder worker) {
        List<Long> all = new ArrayList<>();
        for (List<Long> got = take(worker, 500); !got.isEmpty(); got = take(worker, 500)) {
            all.addAll(got);
            assertThat(settle(worker, Settlement.Kind.ACCEPT, got)).isEqualTo(Settled.OK);
        }
        return all;
    }

    private void storeIfOn() {
        while (isStoring && core.isWriteUrgent()) {
            write();
        }
    }

    StateWrite write() {
        StateWrite write = core.beginWrite();
        head = write.head().encode();
        write.pages().forEach((number, bytes) -> pages.put(number, ByteBuffer.wrap(bytes)));
        write.pages().forEach((number, bytes) -> pages.remove(number, ByteBuffer.allocate(0)));
        core.stored(write);
        return write;
    }

    void failOver() {
        core = new QueuePartition(log, policy, QueueHead.decode(ByteBuffer.wrap(head)), pages);
    }

    int storedBytes() {
        return pages.values().stream().mapToInt(ByteBuffer::remaining).sum();
    }

    QueueStatus status() {
        return core.status("", time());
    }

    QueueReport run(QueueCommand command) {
        QueueReport report = core.run(command, "", time());
        storeIfOn();
        return report;
    }
}
