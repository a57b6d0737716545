package io.lograft.broker.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.MemoryBudgetCategory.Kind;
import io.lograft.model.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HeapBudgetTest {
    private static final Tenant USER = new Tenant("user");
    private static final MemoryPlan SMALLEST = MemoryPlan.ofHeap(247 << 20);
    private static final int STEPS_IN_HEAP = 4_096;

    private HeapBudget heap = new HeapBudget(SMALLEST);

    @ParameterizedTest
    @ValueSource(longs = {247, 495, 1_024, 8_192})
    void allLimitsFilledInAnyOrderFitTheHeap(long mib) {
        MemoryPlan plan = MemoryPlan.ofHeap(mib << 20);
        long features = MemoryPlan.allFeatures().stream().mapToLong(plan::bytes).sum();
        List<MemoryBudgetCategory> order = new ArrayList<>(MemoryPlan.categories(Kind.STATE));
        order.remove(MemoryBudgetCategory.REMOTE_MANIFESTS);
        order.addAll(MemoryPlan.categories(Kind.REQUESTS));
        assertThat(order.stream().mapToLong(plan::bytes).sum())
                .as("the single limits")
                .isGreaterThan(plan.heapBytes() / 2 * 3);
        Random random = new Random(1);
        for (int run = 0; run < 10; run++) {
            heap = new HeapBudget(plan);
            Collections.shuffle(order, random);

            long taken = order.stream().mapToLong(this::fill).sum();

            assertThat(plan.ownBytes() + features + taken)
                    .as("%s", order)
                    .isBetween(plan.heapBytes() / 10 * 9, plan.heapBytes() + order.size() * stepBytes());
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {247, 495, 1_024, 8_192})
    void eachKindOfStateAloneReachesItsOwnLimit(long mib) {
        MemoryPlan plan = MemoryPlan.ofHeap(mib << 20);
        for (MemoryBudgetCategory state : MemoryPlan.categories(Kind.STATE)) {
            heap = new HeapBudget(plan);
            heap.tick(Set.of(MemoryBudgetCategory.COMPACTION));
            if (state != MemoryBudgetCategory.REMOTE_MANIFESTS) {
                assertThat(fill(state)).as("%s", state).isGreaterThanOrEqualTo(plan.bytes(state));
            }
        }
    }

    @Test
    void aHeapOf512MibHoldsThreeYearsOfManifestsFor500PartitionsAndServes() {
        heap = new HeapBudget(MemoryPlan.ofHeap(495 << 20));
        int pages = 3 * 35_040 / 128;
        load(MemoryBudgetCategory.REMOTE_MANIFESTS, 500L * (pages + 128) * MemoryPlan.MANIFEST_ENTRY_BYTES);

        assertThat(fill(MemoryBudgetCategory.GROUPS)).isGreaterThan(40 << 20);
        assertThat(fill(MemoryBudgetCategory.CONNECTIONS)).isGreaterThan(1_000L * ConnectionLimits.CLIENT_BYTES);
        assertThat(fill(MemoryBudgetCategory.READING)).isGreaterThan(40 << 20);
    }

    @Test
    void stateThatCouldNotBeRefusedLocksOutNeitherRequestsNorOtherState() {
        load(MemoryBudgetCategory.TRANSACTIONAL_IDS, SMALLEST.heapBytes());

        assertThat(fill(MemoryBudgetCategory.PRODUCERS)).isBetween(1L << 20, 3L << 20);
        assertThat(new TenantByteBudget(25 << 20, heap.account(MemoryBudgetCategory.KAFKA_REQUESTS))
                        .claim()
                        .take(USER, 30 << 20, () -> {}))
                .as("the largest Kafka request")
                .isTrue();
    }

    @Test
    void existingGroupsGrowWhileNewOnesAreRefused() {
        GroupCoordinatorMemoryBudget groups =
                new GroupCoordinatorMemoryBudget(30 << 20, heap.account(MemoryBudgetCategory.GROUPS));
        groups.add(10 << 20);

        fill(MemoryBudgetCategory.TRANSACTIONAL_IDS);

        assertThat(groups.takesNewGroups()).isFalse();
        assertThat(groups.refuse("new").message()).endsWith("(limit heap)");
        assertThat(groups.letsGroupsGrow()).isTrue();
        groups.add(10 << 20);
        assertThat(groups.letsGroupsGrow()).isFalse();
    }

    @Test
    void producersThatAreRefusedForTheHeapExpireEarly() {
        ProducerStateBudget producers = new ProducerStateBudget(
                100_000, Duration.ofMinutes(10), SMALLEST.heapBytes(), heap.account(MemoryBudgetCategory.PRODUCERS));
        try (ProducerStateBudget.Account log = producers.open()) {
            log.count(20_000);
            assertThat(producers.idleMsMax(86_400_000)).isEqualTo(86_400_000);

            fill(MemoryBudgetCategory.TRANSACTIONAL_IDS);

            assertThat(admit(producers, USER)).isEqualTo(1_024);
            assertThat(producers
                            .refusal(USER, "script", ProducerStateBudget.StateRetention.WHILE_IT_RETRIES, 0)
                            .map(Failure::message))
                    .hasValueSatisfying(message -> assertThat(message).endsWith("(limit heap)"));
            assertThat(producers.isRefusing(1)).isTrue();
            assertThat(producers.idleMsMax(86_400_000)).isEqualTo(600_000);
            assertThat(admit(producers, new Tenant("other"))).isEqualTo(1_024);
            load(MemoryBudgetCategory.REMOTE_MANIFESTS, SMALLEST.heapBytes());
            assertThat(admit(producers, new Tenant("third"))).isEqualTo(64);
        }
    }

    private static int admit(ProducerStateBudget producers, Tenant tenant) {
        int count = 0;
        while (count < 10_000
                && producers
                        .refusal(tenant, "script", ProducerStateBudget.StateRetention.WHILE_IT_RETRIES, 0)
                        .isEmpty()) {
            count++;
        }
        return count;
    }

    @Test
    void stateThatCouldNotBeRefusedLeavesRoomForConnectionsAndForAnOperator() {
        ConnectionLimitTracker<Integer> connections = new ConnectionLimitTracker<>(
                ConnectionLimitsConfig.DEFAULT,
                ConnectionLimits.of(100_000, SMALLEST.heapBytes(), ConnectionLimitsConfig.UNLIMITED),
                heap.account(MemoryBudgetCategory.CONNECTIONS));
        load(MemoryBudgetCategory.REMOTE_MANIFESTS, SMALLEST.heapBytes());
        int count = 0;
        Optional<ConnectionLimitTracker.Closing<Integer>> closing;
        do {
            connections.arrive(++count, "host");
            closing = connections.admitClient(count, "host", USER);
        } while (closing.isEmpty());

        assertThat(closing.get().limit()).isEqualTo(OverloadLimitName.HEAP);
        assertThat(count).isGreaterThan(500);
        for (int i = 1; i <= HeapAccount.FEW_SESSIONS; i++) {
            connections.arrive(-i, "other");
            assertThat(connections.admitClient(-i, "other", new Tenant("operator")))
                    .isEmpty();
        }
        connections.arrive(0, "other");
        assertThat(connections
                        .admitClient(0, "other", new Tenant("operator"))
                        .map(ConnectionLimitTracker.Closing::connection))
                .contains(count - 1);
    }

    @Test
    void aLimitThatIsSetIsReachedBesideOtherState() {
        heap = new HeapBudget(SMALLEST.withSetting(MemoryBudgetCategory.GROUPS, Optional.of(150L << 20)));
        fill(MemoryBudgetCategory.TRANSACTIONAL_IDS);

        assertThat(fill(MemoryBudgetCategory.GROUPS)).isGreaterThanOrEqualTo(150L << 20);
    }

    @Test
    void aUserWhoTakesAllThatIsLeftLeavesRoomForAnother() {
        fill(MemoryBudgetCategory.TRANSACTIONAL_IDS);
        TenantFairSharePool.Lease lease =
                heap.pool(MemoryBudgetCategory.READING).lease(USER);
        while (lease.hasRoom(1 << 16)) {
            lease.take(1 << 16);
        }

        assertThat(lease.heldByTenant()).isLessThan(40 << 20);
        assertThat(heap.pool(MemoryBudgetCategory.QUEUED_REQUESTS)
                        .lease(new Tenant("other"))
                        .tryTake(2 << 20))
                .isTrue();
    }

    @Test
    void aWaitingRequestContinuesOnceAnotherBudgetHasReleasedMemory() {
        AtomicLong others = load(MemoryBudgetCategory.READING, heap.sharedBytes());
        AtomicBoolean isGranted = new AtomicBoolean();
        TenantByteBudget kafka = new TenantByteBudget(8 << 20, heap.account(MemoryBudgetCategory.KAFKA_REQUESTS));
        assertThat(kafka.claim().take(USER, 1 << 20, () -> isGranted.set(true))).isFalse();
        heap.tick(MemoryPlan.allFeatures());
        assertThat(isGranted).isFalse();

        others.set(0);
        heap.tick(MemoryPlan.allFeatures());

        assertThat(isGranted).isTrue();
    }

    @Test
    void aCacheLeavesRequestsTheirPart() {
        HeapAccount tails = heap.account(MemoryBudgetCategory.LOG_TAILS);
        load(MemoryBudgetCategory.LOG_TAILS, 1 << 20);
        assertThat(tails.hasRoomToCache()).isTrue();

        load(MemoryBudgetCategory.GROUPS, heap.stateBytesMax());

        assertThat(tails.hasRoomToCache()).isFalse();
    }

    @Test
    void membersRejoinBesideStateThatCouldNotBeRefused() {
        GroupCoordinatorMemoryBudget groups =
                new GroupCoordinatorMemoryBudget(30 << 20, heap.account(MemoryBudgetCategory.GROUPS));
        groups.add(5 << 20);
        load(MemoryBudgetCategory.REMOTE_MANIFESTS, SMALLEST.heapBytes());

        assertThat(groups.letsGroupsGrow()).isTrue();
    }

    @Test
    void aUserWhoHoldsLittleIsServedWhenThePlanIsExceeded() {
        load(MemoryBudgetCategory.READING, SMALLEST.heapBytes());

        for (MemoryBudgetCategory category : MemoryPlan.categories(Kind.REQUESTS)) {
            TenantFairSharePool.Lease lease = heap.pool(category).lease(USER);
            assertThat(lease.tryTake(20_000)).as("%s", category).isTrue();
            assertThat(lease.tryTake(20_000)).as("%s", category).isFalse();
        }
        TenantByteBudget.Claim small = TenantByteBudget.ignoringHeap(
                        1 << 20, heap.account(MemoryBudgetCategory.KAFKA_REQUESTS))
                .claim();
        assertThat(small.take(USER, 100_000, () -> {})).isTrue();
        assertThat(heap.usedBytes(MemoryBudgetCategory.KAFKA_REQUESTS)).isEqualTo(120_000);
    }

    @Test
    void manyStreamsLeaveTheReserveForSmallRequests() {
        load(MemoryBudgetCategory.GROUPS, heap.stateBytesMax());
        AtomicLong streams = load(MemoryBudgetCategory.PRODUCE_WAITING, 0);
        while (heap.account(MemoryBudgetCategory.PRODUCE_WAITING).hasRoom(100_000, 0)) {
            streams.addAndGet(100_000);
        }

        assertThat(SMALLEST.requestBytesMin() - streams.get()).isBetween(5L << 20, 6L << 20);
    }

    @Test
    void aRequestThatWaitsForTheHeapBlocksNoOtherUser() {
        load(MemoryBudgetCategory.GROUPS, heap.stateBytesMax());
        load(MemoryBudgetCategory.READING, 12 << 20);
        TenantByteBudget kafka = new TenantByteBudget(25 << 20, heap.account(MemoryBudgetCategory.KAFKA_REQUESTS));
        assertThat(kafka.claim().take(USER, 16 << 20, () -> {})).isFalse();

        assertThat(kafka.claim().take(new Tenant("other"), 3 << 20, () -> {})).isTrue();
    }

    @Test
    void stateLeavesAThirdOfTheHeapToNewObjects() {
        heap.tick(Set.of());

        assertThat(heap.stateBytesMax()).isLessThan(SMALLEST.heapBytes() / 3 * 2);
    }

    @Test
    void ordinaryRequestsAddUpNoCountersWhileTheHeapIsFarFromFull() {
        HeapAccount account = heap.account(MemoryBudgetCategory.KAFKA_REQUESTS);
        AtomicLong reads = new AtomicLong();
        account.count(reads::incrementAndGet);
        heap.tick(Set.of());
        reads.set(0);

        assertThat(account.hasRoom(1 << 20, 0)).isTrue();
        assertThat(account.hasRoomToCache()).isTrue();
        assertThat(reads).hasValue(0);

        load(MemoryBudgetCategory.READING, heap.sharedBytes());
        assertThat(account.hasRoom(3 << 20, 0)).isFalse();
        assertThat(account.hasRoom(1 << 20, 0)).as("before the next tick").isFalse();
    }

    private AtomicLong load(MemoryBudgetCategory category, long bytes) {
        AtomicLong counter = new AtomicLong(bytes);
        heap.account(category).count(counter::get);
        return counter;
    }

    private long stepBytes() {
        return heap.plan().heapBytes() / STEPS_IN_HEAP;
    }

    /** Takes all that a category gets, and returns it. */
    private long fill(MemoryBudgetCategory category) {
        if (category.kind() == Kind.REQUESTS) {
            TenantFairSharePool pool = heap.pool(category);
            for (int user = 0; user < 10; user++) {
                TenantFairSharePool.Lease lease = pool.lease(new Tenant("user-" + user));
                while (lease.hasRoom(stepBytes())) {
                    lease.take(stepBytes());
                }
            }
            return pool.held();
        }
        HeapAccount account = heap.account(category);
        AtomicLong bytes = load(category, 0);
        while (bytes.get() < heap.plan().bytes(category)
                && (category == MemoryBudgetCategory.CONNECTIONS
                        ? account.takesNewSessions()
                        : account.takesNewState())) {
            bytes.addAndGet(stepBytes());
        }
        return bytes.get();
    }
}
