package io.lograft.broker.budget;

import io.lograft.broker.budget.MemoryBudgetCategory.Kind;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Divides a broker's memory. Nothing else in the broker asks the JVM for the size of its heap. Immutable.
 *
 * <p>The heap has three parts:
 *
 * <ol>
 *   <li>The broker's own part is for what has no limit, such as metadata and segments, and for the garbage collector.
 *   <li>Each feature that is in use has a part for its caches and buffers.
 *   <li>State and requests share the rest. Each of their limits is generous, so that one kind of load can use much of
 *       the heap. Together they exceed it, so the {@link HeapBudget} refuses what would not fit.
 * </ol>
 */
public final class MemoryPlan {
    /** The estimated heap of one entry of a manifest in remote storage, with its key. */
    public static final int MANIFEST_ENTRY_BYTES = 256;

    private static final long MIB = 1 << 20;
    private static final long SMALLEST_HEAP_BYTES = 256 * MIB;

    /** A tenant's share of this has room for a request of the greatest size, however small the heap is. */
    private static final long ONE_REQUEST_BYTES = 23 * MIB;

    private static final int WATCHES_MIN = 10_000;
    private static final int HEAP_BYTES_PER_WATCH = 48 << 10;
    /** Replicas may fill about half of the heap. A start needs more than they keep, and so do clients. */
    private static final int HEAP_BYTES_PER_REPLICA = 20 << 10;

    private static final int HEAP_BYTES_PER_PRODUCER_STATE = 2 << 10;

    private static final MemoryPlan OF_THIS_PROCESS =
            ofHeap(Runtime.getRuntime().maxMemory());

    private final long heapBytes;
    private final Map<MemoryBudgetCategory, Long> configured;

    private MemoryPlan(long heapBytes, Map<MemoryBudgetCategory, Long> configured) {
        this.heapBytes = heapBytes;
        this.configured = configured;
    }

    public static MemoryPlan ofHeap(long heapBytes) {
        return new MemoryPlan(heapBytes, Map.of());
    }

    /** Returns the plan for this JVM's heap, without the sizes that settings replace. */
    public static MemoryPlan ofThisProcess() {
        return OF_THIS_PROCESS;
    }

    /** Returns this plan with the size that a setting gives, if it is set. The heap budget never lowers that size. */
    public MemoryPlan withSetting(MemoryBudgetCategory category, Optional<Long> bytes) {
        Map<MemoryBudgetCategory, Long> more = new EnumMap<>(MemoryBudgetCategory.class);
        more.putAll(configured);
        bytes.ifPresent(given -> more.put(category, given));
        return new MemoryPlan(heapBytes, more);
    }

    static List<MemoryBudgetCategory> categories(Kind kind) {
        return Stream.of(MemoryBudgetCategory.values())
                .filter(category -> category.kind() == kind)
                .toList();
    }

    public static Set<MemoryBudgetCategory> allFeatures() {
        return categories(Kind.FEATURE).stream().collect(Collectors.toUnmodifiableSet());
    }

    public long heapBytes() {
        return heapBytes;
    }

    boolean isConfigured(MemoryBudgetCategory category) {
        return configured.containsKey(category);
    }

    /** Returns the limit of one category. */
    public long bytes(MemoryBudgetCategory category) {
        return isConfigured(category) ? configured.get(category) : defaultBytes(category);
    }

    private long defaultBytes(MemoryBudgetCategory category) {
        return switch (category) {
            case COMPACTION -> sized(16, 7);
            case QUEUES -> Math.max(16 * MIB, sized(0, 9));
            case MIRRORS -> 16 * MIB + sized(0, 4);
            case PARSED_SCHEMAS -> 20 * MIB + sized(0, 3);
            case REMOTE_UPLOADS -> Math.clamp(sized(0, 5), 16 * MIB, 256 * MIB);
            case REMOTE_CACHE -> Math.max(16 * MIB, sized(0, 5));
            // The most holds a manifest of three years and a page for each of 500 partitions.
            case REMOTE_INDEXES -> Math.min(sized(4, 12), 160 * MIB);

            case GROUPS -> heapBytes / 8;
            case PRODUCERS -> (long) producerStatesMax() * ProducerStateBudget.STATE_BYTES;
            case TRANSACTIONAL_IDS -> heapBytes / 2;
            case CONNECTIONS -> ConnectionLimits.clientsOfHeap(heapBytes) * ConnectionLimits.CLIENT_BYTES;
            case PUBLISH_STREAMS ->
                TenantFairSharePool.sizeForShare(simpleApi().publishStreams()) * SimpleApiLimits.PUBLISH_STREAM_BYTES;
            case SUBSCRIBE_STREAMS ->
                TenantFairSharePool.sizeForShare(simpleApi().subscribeStreams())
                        * SimpleApiLimits.SUBSCRIBE_STREAM_BYTES;
            case REMOTE_MANIFESTS -> heapBytes;

            // One user's share takes a decompressed batch of 64 MiB.
            case READING -> sized(92, 10);
            // One user's share takes the 24 MiB of requests that a quota may hold back and then release at once.
            case QUEUED_REQUESTS -> Math.max(ONE_REQUEST_BYTES, sized(36, 8));
            case OPEN_CALLS -> sized(12, 5);
            case KAFKA_REQUESTS -> sized(52, 12);
            case PRODUCE_APPENDED -> sized(10, 4);
            case PRODUCE_WAITING -> sized(16, 10);
            case LOG_TAILS -> sized(4, 11);
            case DISK_READS -> Math.min(sized(16, 4), 256 * MIB);
            // One address's share takes at least two of the largest bodies.
            case REST_BODIES -> TenantFairSharePool.sizeForShare(Math.max(32 * MIB, heapBytes / 25));
            // One address's share takes six of the largest bodies.
            case REGISTRY_BODIES -> 32 * MIB;
            case HTTP_RESPONSES -> sized(2, 1);

            // One user's share takes a record of 64 MiB.
            case RESPONSES -> sized(90, 15);
            case ORDINARY_REQUESTS -> sized(40, 17);
            case LARGE_REQUESTS -> Math.max(ONE_REQUEST_BYTES, sized(24, 8));
            case GROWN_WINDOWS -> sized(0, 8);
            case LARGE_FRAMES -> sized(4, 5);
            case KAFKA_FETCHES -> sized(26, 15);
            case READ_CACHE -> 8 * MIB + sized(0, 5);
            case FETCHES_OF_BROKERS, RELAYED_RESPONSES -> sized(12, 6);
            case UNVERIFIED_BROKERS -> Math.max(ONE_REQUEST_BYTES, sized(32, 8));
            case WRITE_BUFFERS -> Math.min(sized(4, 5), 256 * MIB);
        };
    }

    /** Returns a size for the smallest supported heap, plus a percentage of any heap beyond that. */
    private long sized(int mibInSmallest, int percentOfRest) {
        long first = Math.min(heapBytes, SMALLEST_HEAP_BYTES);
        return first * mibInSmallest / (SMALLEST_HEAP_BYTES / MIB) + (heapBytes - first) / 100 * percentOfRest;
    }

    long ownBytes() {
        return heapBytes / 8;
    }

    /** Returns what state and requests may take together while these features are in use. */
    long sharedBytes(Set<MemoryBudgetCategory> features) {
        return Math.max(sharedBytesMin(), bytesBeside(features));
    }

    /** Returns false if the heap is too small for these features, or settings give them too much of it. */
    public boolean fits(Set<MemoryBudgetCategory> features) {
        return bytesBeside(features) >= sharedBytesMin();
    }

    private long bytesBeside(Set<MemoryBudgetCategory> features) {
        return heapBytes - ownBytes() - features.stream().mapToLong(this::bytes).sum();
    }

    /** Features seldom fill their parts, so a broker whose plan does not fit still serves its clients. */
    private long sharedBytesMin() {
        return heapBytes / 3 + requestBytesMin();
    }

    /** Returns the part of the shared heap that state never takes. It has room for the largest Kafka request. */
    long requestBytesMin() {
        return heapBytes / 9;
    }

    /** Returns the part of the requests' heap that those who hold much must leave to small requests. */
    long smallRequestReserveBytes() {
        return heapBytes / 48;
    }

    /**
     * Returns what a kind of state may take, however much the others have. Applications need connections and groups in
     * order to restart.
     */
    long stateBytesMin(MemoryBudgetCategory category) {
        boolean isForRestarts = category == MemoryBudgetCategory.CONNECTIONS || category == MemoryBudgetCategory.GROUPS;
        return heapBytes / (isForRestarts ? 32 : 128);
    }

    /** Returns the most state with any features. The collector needs the remaining third for new objects. */
    long stateBytesMax() {
        return heapBytes / 100 * 64;
    }

    /** Returns the part of the state that only connections, streams and existing groups may take. */
    long sessionReserveBytes() {
        return heapBytes / 32;
    }

    /** Returns the default of {@code max.producer.states}. */
    public int producerStatesMax() {
        return Math.clamp(heapBytes / HEAP_BYTES_PER_PRODUCER_STATE, 1, Integer.MAX_VALUE);
    }

    /** Returns the default of {@code max.broker.partitions}. */
    public int replicasMax() {
        return Math.clamp(heapBytes / HEAP_BYTES_PER_REPLICA, 1, Integer.MAX_VALUE);
    }

    /** Returns the limit on metadata watches. One user's share has a watch for each connection that the heap allows. */
    public long watchesMax() {
        return Math.max(WATCHES_MIN, heapBytes / HEAP_BYTES_PER_WATCH);
    }

    /** Returns the default limits of the simple API. */
    public SimpleApiLimits simpleApi() {
        int moreMib = Math.clamp((heapBytes - SMALLEST_HEAP_BYTES) / MIB, 0, 1 << 20);
        return new SimpleApiLimits(256 + 8 * moreMib, 256 + 3 * moreMib, 1_000 + 4 * moreMib, 64 + moreMib);
    }
}
