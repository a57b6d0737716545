package io.lograft.broker.app;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.budget.HeapBudget;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.InternalTopic;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the {@link HeapBudget} which features are in use, so that clients get the memory of the others. Owned by: the
 * metadata loop.
 */
final class HeapBudgetUpdater {
    private static final Logger LOG = LoggerFactory.getLogger(HeapBudgetUpdater.class);
    private static final long TICK_MS = 100;

    private final BrokerConfig config;
    private final Supplier<ClusterImage> image;
    private boolean hasWarned;

    HeapBudgetUpdater(BrokerConfig config, Supplier<ClusterImage> image) {
        this.config = config;
        this.image = image;
    }

    void start(EventLoop loop) {
        loop.scheduleEvery(TICK_MS, this::tick);
    }

    private void tick() {
        Set<MemoryBudgetCategory> features = featuresInUse(image.get());
        config.heap().tick(features);
        if (!hasWarned && !config.heap().plan().fits(features)) {
            hasWarned = true;
            LOG.warn(
                    "a heap of {} MiB may not hold the caches of the features in use together with a full load of clients;"
                            + " raise the heap, or lower the settings for the cleaner's map and the remote cache",
                    config.heap().plan().heapBytes() >> 20);
        }
    }

    private Set<MemoryBudgetCategory> featuresInUse(ClusterImage now) {
        Set<MemoryBudgetCategory> features = EnumSet.of(MemoryBudgetCategory.COMPACTION);
        if (config.remote().url().isPresent()) {
            features.add(MemoryBudgetCategory.REMOTE_UPLOADS);
            features.add(MemoryBudgetCategory.REMOTE_CACHE);
            features.add(MemoryBudgetCategory.REMOTE_INDEXES);
        }
        if (now.topic(InternalTopic.QUEUES.topicName()).isPresent()) {
            features.add(MemoryBudgetCategory.QUEUES);
        }
        if (now.topic(InternalTopic.SCHEMAS.topicName()).isPresent()) {
            features.add(MemoryBudgetCategory.PARSED_SCHEMAS);
        }
        if (!now.mirrors().all().isEmpty()) {
            features.add(MemoryBudgetCategory.MIRRORS);
        }
        return features;
    }
}
