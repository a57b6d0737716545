package io.lograft.broker.queue.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.AcquireLimits;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueueClockReading;
import io.lograft.broker.queue.QueueDeliverySettings;
import io.lograft.broker.queue.QueueLeaseGrant;
import io.lograft.broker.queue.QueueLeaseHolder;
import io.lograft.broker.queue.QueueLeasedRange;
import io.lograft.broker.queue.QueueOffsetRange;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueScanSettings;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.broker.queue.WorkerIsolation;
import io.lograft.model.Isolation;
import io.lograft.proto.v1.QueuePartitionReport;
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
    QueuePartitionCore core;
    long nowMs;
    long wallMs = START_MS;
    boolean isStoring = true;
    private QueueDeliverySettings policy;
    private byte[] head;

    DrivenQueue(QueueDeliverySettings policy) {
        this.policy = policy;
        head = QueueStateHeader.at(0, -1, policy.rules()).encode();
        failOver();
    }

    static QueueDeliverySettings policy(boolean isOrdered, int attemptsMax, long backoffMs, String deadLetterTopic) {
        return new QueueDeliverySettings(
                new QueueScanSettings(isOrdered, true, Isolation.COMMITTED, true),
                new QueueDeliverySettings.Retries(attemptsMax, backoffMs, 4 * backoffMs),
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

    static QueueLeaseHolder kafka(String member) {
        return new QueueLeaseHolder(member, QueueWorkerKind.KAFKA);
    }

    static QueueLeaseHolder sdk(String member) {
        return new QueueLeaseHolder(member, QueueWorkerKind.NATIVE);
    }

    void configure(QueueDeliverySettings newer) {
        policy = newer;
        core.configure(newer, Long.MAX_VALUE);
    }

    QueueClockReading time() {
        return new QueueClockReading(nowMs, wallMs);
    }

    Map<QueueLeaseHolder, List<QueueOffsetRange>> pass(long ms) {
        nowMs += ms;
        wallMs += ms;
        Map<QueueLeaseHolder, List<QueueOffsetRange>> lost = core.tick(time());
        storeIfOn();
        return lost;
    }

    /** Asks as a waiting call does: again, for as long as the partition has more to look at. */
    List<QueueLeasedRange> lease(QueueLeaseHolder worker, int recordsMax) {
        while (true) {
            QueueLeaseGrant grant = core.acquire(worker, AcquireLimits.exactly(recordsMax), time());
            boolean wasWaiting = isStoring && core.isWriteUrgent();
            boolean isCutShort = core.isCutShort();
            storeIfOn();
            if (!grant.ranges().isEmpty() || !(wasWaiting || isCutShort)) {
                return grant.ranges();
            }
        }
    }

    /** Asks once, as the SDK does. */
    QueueLeaseGrant ask(QueueLeaseHolder worker, int recordsMax, WorkerIsolation workerIsolation) {
        QueueLeaseGrant grant =
                core.acquire(worker, AcquireLimits.exactly(recordsMax).withIsolation(workerIsolation), time());
        storeIfOn();
        return grant;
    }

    List<Long> take(QueueLeaseHolder worker, int recordsMax) {
        return lease(worker, recordsMax).stream()
                .flatMap(span ->
                        LongStream.rangeClosed(span.first(), span.last()).boxed())
                .toList();
    }

    QueueSettleResult settle(QueueLeaseHolder worker, QueueSettlement.Kind kind, List<Long> offsets) {
        QueueSettleResult settled = core.settle(
                worker,
                offsets.stream()
                        .map(offset -> new QueueSettlement(offset, offset, kind, QueueSettlement.BY_POLICY, ""))
                        .toList(),
                time());
        storeIfOn();
        return settled;
    }

    QueueSettleResult settle(QueueLeaseHolder worker, QueueSettlement.Kind kind, long offset) {
        return settle(worker, kind, List.of(offset));
    }

    /** Accepts all that can be had now, and returns it in the order of delivery. */
    List<Long> drain(QueueLeaseHolder worker) {
        List<Long> all = new ArrayList<>();
        for (List<Long> got = take(worker, 500); !got.isEmpty(); got = take(worker, 500)) {
            all.addAll(got);
            assertThat(settle(worker, QueueSettlement.Kind.ACCEPT, got)).isEqualTo(QueueSettleResult.OK);
        }
        return all;
    }

    private void storeIfOn() {
        while (isStoring && core.isWriteUrgent()) {
            write();
        }
    }

    QueueStateWrite write() {
        QueueStateWrite write = core.beginWrite();
        head = write.head().encode();
        write.pages().forEach((number, bytes) -> pages.put(number, ByteBuffer.wrap(bytes)));
        write.pages().forEach((number, bytes) -> pages.remove(number, ByteBuffer.allocate(0)));
        core.stored(write);
        return write;
    }

    void failOver() {
        core = new QueuePartitionCore(log, policy, QueueStateHeader.decode(ByteBuffer.wrap(head)), pages);
    }

    int storedBytes() {
        return pages.values().stream().mapToInt(ByteBuffer::remaining).sum();
    }

    QueuePartitionReport status() {
        return core.status("", time());
    }

    QueueAdminResult run(QueuePartitionAdminOperation command) {
        QueueAdminResult report = core.run(command, "", time());
        storeIfOn();
        return report;
    }
}
