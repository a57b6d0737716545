package io.lograft.broker.budget;

import java.util.Locale;

/** The uses of a broker's memory that have a limit. {@link MemoryPlan} has their sizes. */
public enum MemoryBudgetCategory {
    COMPACTION(Kind.FEATURE),
    QUEUES(Kind.FEATURE),
    MIRRORS(Kind.FEATURE),
    PARSED_SCHEMAS(Kind.FEATURE),
    REMOTE_UPLOADS(Kind.FEATURE),
    REMOTE_CACHE(Kind.FEATURE),
    /** What the cache of remote storage has for manifests, pages and indexes, in addition to an eighth of itself. */
    REMOTE_INDEXES(Kind.FEATURE),

    GROUPS(Kind.STATE),
    PRODUCERS(Kind.STATE),
    TRANSACTIONAL_IDS(Kind.STATE),
    CONNECTIONS(Kind.STATE),
    PUBLISH_STREAMS(Kind.STATE),
    SUBSCRIBE_STREAMS(Kind.STATE),
    /** The manifests of the tiered partitions that the broker leads. They are counted, but cannot be refused. */
    REMOTE_MANIFESTS(Kind.STATE),

    READING(Kind.REQUESTS),
    QUEUED_REQUESTS(Kind.REQUESTS),
    OPEN_CALLS(Kind.REQUESTS),
    KAFKA_REQUESTS(Kind.REQUESTS),
    PRODUCE_APPENDED(Kind.REQUESTS),
    PRODUCE_WAITING(Kind.REQUESTS),
    LOG_TAILS(Kind.REQUESTS),
    /** Disk reads that their consumers have yet to take. They are on the heap if the read cache is full. */
    DISK_READS(Kind.REQUESTS),
    REST_BODIES(Kind.REQUESTS),
    REGISTRY_BODIES(Kind.REQUESTS),
    HTTP_RESPONSES(Kind.REQUESTS),

    RESPONSES(Kind.BUFFERS),
    ORDINARY_REQUESTS(Kind.BUFFERS),
    LARGE_REQUESTS(Kind.BUFFERS),
    /** What streams on high-latency links may receive beyond their initial flow-control windows. */
    GROWN_WINDOWS(Kind.BUFFERS),
    LARGE_FRAMES(Kind.BUFFERS),
    KAFKA_FETCHES(Kind.BUFFERS),
    READ_CACHE(Kind.BUFFERS),
    FETCHES_OF_BROKERS(Kind.BUFFERS),
    RELAYED_RESPONSES(Kind.BUFFERS),
    UNVERIFIED_BROKERS(Kind.BUFFERS),
    WRITE_BUFFERS(Kind.BUFFERS);

    /** How the memory of a category is kept within the JVM's. */
    public enum Kind {
        /** The caches and buffers of a feature. Their whole size is set aside while the feature is in use. */
        FEATURE,
        /** What stays for long. It counts against the {@link HeapBudget}, and must leave room for requests. */
        STATE,
        /** What is released within seconds. It counts against the {@link HeapBudget}. */
        REQUESTS,
        /** Buffers outside the heap, for the network and the disks. The JVM allows as much of them as heap, and their limits fit that. */
        BUFFERS
    }

    private final Kind kind;

    MemoryBudgetCategory(Kind kind) {
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    /** Returns the name in metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
