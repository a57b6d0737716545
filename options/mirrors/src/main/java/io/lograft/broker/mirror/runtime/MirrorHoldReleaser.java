package io.lograft.broker.mirror.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.concurrent.Task;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirrorHoldPlanner;
import io.lograft.broker.mirror.MirrorLocalOffsets;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases the {@link MirrorHold}s of a mirror's topics after a failover, as the rewound groups catch up. When the delay
 * is over, it releases the rest. It runs on one broker of the cluster. Owned by: the task of its own loop.
 */
final class MirrorHoldReleaser {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorHoldReleaser.class);

    private final MirrorContext context;
    private final String mirror;
    private final MirrorLoop loop;

    /** When this broker first saw that each topic had failed over. */
    private final Map<TopicId, Long> sinceMs = new HashMap<>();

    MirrorHoldReleaser(MirrorContext context, Mirror mirror) {
        this.context = context;
        this.mirror = mirror.name();
        MirrorTaskLoop task = new MirrorTaskLoop(context, "mirror-release", mirror);
        this.loop = task.loop();
        task.execute(this::run);
    }

    MirrorLoop loop() {
        return loop;
    }

    private void run() {
        while (true) {
            try {
                release();
            } catch (RuntimeException failure) {
                LOG.info(
                        "mirror {} keeps the records for its groups a while longer: {}",
                        mirror,
                        MirrorFailures.of(failure).getMessage());
            }
            Task.sleep(context.settings().topicsInterval().toMillis());
        }
    }

    private void release() {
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
        await(context.metadata().changeAll(overdue));
        MirrorLocalOffsets here = new MirrorLocalOffsetReader(context, awaited.keySet()).read();
        await(context.metadata().changeAll(MirrorHoldPlanner.afterFailover(image, mirror, awaited.values(), here)));
    }
}
