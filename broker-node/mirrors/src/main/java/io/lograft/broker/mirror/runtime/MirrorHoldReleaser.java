package io.lograft.broker.mirror.runtime;

import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirrorHoldPlanner;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases the {@link MirrorHold}s of a mirror's topics after a failover, as the rewound groups catch up. When the delay
 * is over, it releases the rest. It runs on one broker of the cluster. Owned by: its own loop.
 */
final class MirrorHoldReleaser implements MirrorLoop.Work {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorHoldReleaser.class);

    private final MirrorContext context;
    private final String mirror;
    private final MirrorLoop loop;

    /** When this broker first saw that each topic had failed over. */
    private final Map<TopicId, Long> sinceMs = new HashMap<>();

    private long dueMs = Long.MIN_VALUE;

    MirrorHoldReleaser(MirrorContext context, Mirror mirror) {
        this.context = context;
        this.mirror = mirror.name();
        this.loop = context.loop("mirror-release", mirror, this);
    }

    MirrorLoop loop() {
        return loop;
    }

    @Override
    public long turn() {
        if (context.clock().nowMs() >= dueMs) {
            dueMs = Long.MAX_VALUE;
            var unused = release()
                    .whenCompleteAsync(
                            (done, failure) -> {
                                dueMs = context.clock().nowMs()
                                        + context.settings().topicsInterval().toMillis();
                                if (failure != null) {
                                    LOG.info(
                                            "mirror {} keeps the records for its groups a while longer: {}",
                                            mirror,
                                            MirrorFailures.of(failure).getMessage());
                                }
                            },
                            loop);
        }
        return MirrorLoop.TURN_MS;
    }

    private CompletableFuture<Void> release() {
        ClusterImage image = context.image();
        long nowMs = context.clock().nowMs();
        List<MirrorChange> overdue = new ArrayList<>();
        SortedMap<String, TopicLink> awaited = new TreeMap<>();
        for (TopicLink link : image.mirrors().linksOf(mirror)) {
            if (!link.awaitsGroups()) {
                sinceMs.remove(link.topic());
            } else if (nowMs - sinceMs.computeIfAbsent(link.topic(), first -> nowMs) >= context.deletionDelayMs()) {
                overdue.add(MirrorHoldPlanner.release(link));
            } else {
                awaited.put(image.topic(link.topic()).orElseThrow().name(), link);
            }
        }
        return context.metadata()
                .changeAll(overdue)
                .thenCompose(released -> new MirrorLocalOffsetReader(context, awaited.keySet()).read())
                .thenCompose(here -> context.metadata()
                        .changeAll(MirrorHoldPlanner.afterFailover(image, mirror, awaited.values(), here)));
    }
}
