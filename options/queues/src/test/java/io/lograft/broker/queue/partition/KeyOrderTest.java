package io.lograft.broker.queue.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.AcquireLimits;
import io.lograft.broker.queue.QueueDeliverySettings;
import io.lograft.broker.queue.QueueKeyHasher;
import io.lograft.broker.queue.QueueLeaseGrant;
import io.lograft.broker.queue.QueueLeaseHolder;
import io.lograft.broker.queue.QueueLeasedRange;
import io.lograft.broker.queue.QueueOffsetRange;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueReports;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.QueuePartitionReport;
import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class KeyOrderTest {
    private final DrivenQueue queue = DrivenQueue.ordered();
    private final QueueLeaseHolder one = DrivenQueue.kafka("one");
    private final QueueLeaseHolder two = DrivenQueue.kafka("two");
    private final QueueLeaseHolder sdk = DrivenQueue.sdk("sdk");

    private static ByteBuffer key(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aStuckKeyHoldsUpNoOtherCostsNoMemoryAndComesInOrderOnceItIsMended() {
        int count = TestSize.of(40_000, 1_000_000);
        queue.log.appendMany(2 * count, index -> index % 2 == 0 ? "stuck" : "k" + index % 101);
        queue.settle(one, QueueSettlement.Kind.RETRY, queue.take(one, 1));

        assertThat(queue.drain(sdk).size()).isEqualTo(count);
        assertThat(queue.core.openCount()).isLessThan(100);
        assertThat(queue.storedBytes()).isLessThan(1_000);
        queue.write();
        queue.failOver();
        QueuePartitionReport.Unfinished holdup = queue.run(new QueuePartitionAdminOperation.Explain(Optional.empty()))
                .status()
                .getHoldupsList()
                .getFirst();
        assertThat(holdup.getKey().asReadOnlyByteBuffer()).isEqualTo(key("stuck"));
        assertThat(holdup.getCause()).isEqualTo("WAITING");
        assertThat(holdup.getBehind()).isEqualTo(count - 1);

        assertThat(queue.run(new QueuePartitionAdminOperation.Retry(Optional.of(key("other"))))
                        .status()
                        .getChangedCount())
                .isZero();
        assertThat(queue.run(new QueuePartitionAdminOperation.Retry(Optional.of(key("stuck"))))
                        .status()
                        .getChangedCount())
                .isEqualTo(1);
        assertThat(queue.drain(sdk).stream().mapToLong(offset -> offset).toArray())
                .isEqualTo(LongStream.range(0, count).map(index -> 2 * index).toArray());
        assertThat(queue.pages).isEmpty();
    }

    @Test
    void aPageWhoseRemovalTheStoreHasLostOnlyRepeatsRecords() {
        queue.log.appendMany(1_000, index -> "a");
        queue.settle(one, QueueSettlement.Kind.ACCEPT, queue.take(one, 1));
        ByteBuffer outdated = queue.pages.get(0L);
        for (int i = 1; i < 990; i++) {
            queue.settle(one, QueueSettlement.Kind.ACCEPT, queue.take(one, 1));
        }
        queue.write();
        queue.pages.put(0L, outdated);

        queue.failOver();

        assertThat(queue.drain(two))
                .isEqualTo(LongStream.range(1, 1_000).boxed().toList());
    }

    @Test
    void aKeyIsFreeOnlyOnceItsAcceptanceIsStored() {
        queue.log.append("a", "a");
        queue.isStoring = false;
        queue.settle(one, QueueSettlement.Kind.ACCEPT, queue.take(one, 10));

        assertThat(queue.take(two, 10)).isEmpty();
        queue.write();
        assertThat(queue.take(two, 10)).containsExactly(1L);
    }

    @Test
    void aLateAcceptanceIsRefusedAndTheKeyStaysWithItsNewWorker() {
        queue.log.append("a", "a");
        queue.take(one, 10);
        queue.pass(DrivenQueue.LEASE_MS);
        queue.pass(1_000);
        assertThat(queue.take(two, 10)).containsExactly(0L);

        assertThat(queue.settle(one, QueueSettlement.Kind.ACCEPT, 0).error()).isEqualTo(ErrorCode.LEASE_LOST);
        assertThat(queue.take(one, 10)).isEmpty();
    }

    @Test
    void ofALostRunOnlyTheFirstRecordCountsAnAttempt() {
        queue.log.append("a", "a", "a");
        assertThat(queue.take(sdk, 10)).hasSize(3);
        queue.core.release(sdk, queue.time());
        queue.pass(1_000);

        assertThat(queue.lease(sdk, 10)).containsExactly(new QueueLeasedRange(0, 0, 2));
        queue.settle(sdk, QueueSettlement.Kind.ACCEPT, 0);
        assertThat(queue.lease(sdk, 10)).containsExactly(new QueueLeasedRange(1, 2, 1));
    }

    @Test
    void freeKeysAreSharedAmongTheWorkersThatWait() {
        queue.log.append("a", "b", "a", "b");

        QueueLeaseGrant grant = queue.core.acquire(
                sdk, AcquireLimits.exactly(10).withBytesMax(1 << 20).withOtherWorkers(1), queue.time());

        assertThat(grant.ranges()).containsExactly(new QueueLeasedRange(0, 0, 1), new QueueLeasedRange(2, 2, 1));
    }

    @Test
    void theHashOfAKeyNeverChanges() {
        assertThat(QueueKeyHasher.of(key("foobar"))).isEqualTo(0x85944171f73967e8L);
    }

    @Test
    void twoKeysWithOneHashBothKeepTheirOrderAlsoFromBehind() {
        List<String> keys = List.of("8yn0iYCKYHlIj4-BwPqk", "GReLUrM4wMqfg9yzV3KQ");
        assertThat(QueueKeyHasher.of(key(keys.get(0)))).isEqualTo(QueueKeyHasher.of(key(keys.get(1))));
        queue.log.appendMany(300, index -> keys.get(index % 2));
        queue.log.append("other");

        queue.settle(one, QueueSettlement.Kind.RETRY, queue.take(one, 1));
        assertThat(queue.drain(two)).containsExactly(300L);
        queue.failOver();
        queue.pass(1_000);

        assertThat(queue.drain(sdk)).isEqualTo(LongStream.range(0, 300).boxed().toList());
    }

    @Test
    void singleRecordsOfACompressedBatchComeInOrder() {
        queue.log.appendCompressed(
                IntStream.range(0, 1_000).mapToObj(index -> "k" + index % 3).toArray(String[]::new));
        List<Long> got = new ArrayList<>();

        for (List<Long> next = queue.take(one, 1); !next.isEmpty(); next = queue.take(one, 1)) {
            got.addAll(next);
            queue.settle(one, QueueSettlement.Kind.ACCEPT, next);
        }

        assertThat(got).hasSize(1_000);
        got.stream()
                .collect(Collectors.groupingBy(offset -> offset % 3))
                .values()
                .forEach(ofKey -> assertThat(ofKey).isSorted());
    }

    @Test
    void aRefillPassesAbortedAndCompactedRecords() {
        queue.log.append("a");
        queue.settle(one, QueueSettlement.Kind.RETRY, queue.take(one, 1));
        queue.log.append("a", "a");
        queue.log.appendAborted("a");
        queue.log.append("a");
        assertThat(queue.status().getBehind()).isEqualTo(3);
        queue.log.compactAway(1);
        queue.pass(1_000);

        assertThat(queue.drain(one)).containsExactly(0L, 2L, 4L);
        assertThat(QueueReports.lag(queue.status())).isZero();
    }

    @Test
    void recordsBehindAKeyThatRetentionDeletesAreCounted() {
        queue.log.append("a");
        queue.settle(one, QueueSettlement.Kind.RETRY, queue.take(one, 1));
        queue.log.append("a", "a", "a");
        assertThat(queue.take(one, 1)).isEmpty();
        queue.log.startOffset = 3;

        assertThat(queue.drain(one)).containsExactly(3L);
        assertThat(queue.status().getExpired()).isEqualTo(3);
    }

    @Test
    void orderHoldsFromTheMomentItIsSwitchedOn() {
        DrivenQueue changed = DrivenQueue.unordered();
        changed.log.append("a", "a", "b", "a");
        changed.take(one, 1);

        changed.configure(DrivenQueue.policy(true, 5, 0, ""));

        assertThat(changed.take(two, 10)).containsExactly(2L);
        changed.settle(one, QueueSettlement.Kind.ACCEPT, 0);
        assertThat(changed.take(one, 10)).containsExactly(1L);
        changed.configure(DrivenQueue.policy(false, 5, 0, ""));
        assertThat(changed.take(two, 10)).containsExactly(3L);
    }

    @Test
    void aWorkerReclaimsItsRunFromANewLeaderThatHadNotStoredTheScan() {
        queue.log.append("a", "a", "b");
        queue.take(sdk, 2);
        queue.failOver();

        assertThat(queue.core
                        .reclaim(sdk, List.of(new QueueOffsetRange(0, 1), new QueueOffsetRange(9, 9)), queue.time())
                        .lost())
                .containsExactly(new QueueOffsetRange(9, 9));
        assertThat(queue.take(two, 10)).containsExactly(2L);
    }

    @Test
    @Tag("seeded")
    void keysKeepTheirOrderAmongFailuresFailoversAndLittleMemory() {
        for (long seed : TestSeeds.of(TestSize.of(8, 200)).toArray()) {
            runRandomly(new Random(seed));
        }
    }

    private static void runRandomly(Random random) {
        QueueDeliverySettings plain = DrivenQueue.policy(true, 10_000, 10, "");
        int openMax = random.nextBoolean() ? 100 : 100_000;
        DrivenQueue queue = new DrivenQueue(
                new QueueDeliverySettings(plain.rules(), plain.retries(), plain.leaseMs(), true, 2_000, openMax, ""));
        queue.isStoring = false;
        int keyCount = 1 + random.nextInt(12);
        List<String> keys = IntStream.range(0, 6_000)
                .mapToObj(index -> "k" + random.nextInt(1 + random.nextInt(keyCount)))
                .toList();
        Map<String, TreeSet<Long>> unconfirmed = new HashMap<>();
        Map<QueueLeaseHolder, List<Long>> held = new LinkedHashMap<>();
        List<QueueLeaseHolder> workers = List.of(DrivenQueue.sdk("a"), DrivenQueue.sdk("b"), DrivenQueue.kafka("c"));
        List<Long> accepted = new ArrayList<>();
        int doneCount = 0;
        for (int step = 0; doneCount < keys.size(); step++) {
            assertThat(step).isLessThan(200_000);
            int end = (int) queue.log.endOffset;
            QueueLeaseHolder worker = workers.get(random.nextInt(workers.size()));
            int choice = random.nextInt(100);
            if (choice < 20 && end < keys.size()) {
                List<String> more = keys.subList(end, Math.min(keys.size(), end + 1 + random.nextInt(300)));
                queue.log.append(more.toArray(String[]::new));
                LongStream.range(end, queue.log.endOffset)
                        .forEach(offset -> unconfirmed
                                .computeIfAbsent(keys.get((int) offset), key -> new TreeSet<>())
                                .add(offset));
            } else if (choice < 45) {
                queue.write();
                accepted.forEach(
                        offset -> unconfirmed.get(keys.get(offset.intValue())).remove(offset));
                doneCount += accepted.size();
                accepted.clear();
                queue.pass(5);
            } else if (choice == 45) {
                queue.failOver();
                held.clear();
                accepted.clear();
            } else if (held.containsKey(worker)) {
                List<Long> offsets = held.remove(worker);
                List<Long> good = offsets.subList(0, choice < 55 ? random.nextInt(offsets.size()) : offsets.size());
                assertThat(queue.settle(worker, QueueSettlement.Kind.ACCEPT, good))
                        .isEqualTo(QueueSettleResult.OK);
                accepted.addAll(good);
                queue.core.release(worker, queue.time());
            } else {
                List<Long> got = queue.take(worker, 1 + random.nextInt(100));
                got.stream()
                        .collect(Collectors.groupingBy(offset -> keys.get(offset.intValue())))
                        .forEach((key, run) -> {
                            assertThat(run)
                                    .isEqualTo(unconfirmed.get(key).stream()
                                            .limit(run.size())
                                            .toList());
                            assertThat(held.values().stream().anyMatch(other -> other.contains(run.getFirst())))
                                    .isFalse();
                        });
                if (!got.isEmpty()) {
                    held.put(worker, got);
                }
            }
        }
        assertThat(QueueReports.lag(queue.status())).isZero();
    }
}
