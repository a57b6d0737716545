package io.lograft.client;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Micrometer metrics for all producers and consumers of a connection, named {@code lograft.producer.*} and
 * {@code lograft.consumer.*}. Add {@code micrometer-core} to your dependencies; no other part of the SDK needs it.
 *
 * <pre>{@code
 * new LograftMetrics(cluster).bindTo(registry);
 * }</pre>
 *
 * <p>Counting starts when it is bound. Any thread may bind it, once for each registry. It need not be closed.
 */
public final class LograftMetrics implements MeterBinder {
    private static final Logger LOG = LoggerFactory.getLogger(LograftMetrics.class);

    private final Lograft cluster;
    private final Tags tags;

    public LograftMetrics(Lograft cluster) {
        this(cluster, Tags.empty());
    }

    /**
     * Creates metrics with these tags on all meters. Connections that share a registry need different tags, or gauges
     * show only the first.
     */
    public LograftMetrics(Lograft cluster, Iterable<Tag> tags) {
        this.cluster = Objects.requireNonNull(cluster, "cluster");
        this.tags = Tags.of(tags);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        cluster.observers()
                .add(
                        new MicrometerClientObserver(cluster, registry, tags),
                        e -> LOG.error("the registry failed and gets no more metrics", e));
    }
}
