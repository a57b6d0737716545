package io.lograft.broker.app;

import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.balance.BalanceSettings;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.metrics.MicrometerMetrics;
import io.lograft.broker.replica.transport.CatchUpRateAdjuster;
import io.lograft.metadata.image.ClusterImage;
import java.util.function.Function;

/**
 * Applies {@code balance.copy.bytes.per.second} to the throttles for replicas that are catching up, and lowers the rate
 * while this broker's commits are slow. Owned by: metadata loop.
 */
final class ReplicationThrottleUpdater {
    private static final long TICK_MS = 1_000;

    private final BrokerReplicationStack member;
    private final MicrometerMetrics metrics;
    private final Function<ClusterImage, BalanceSettings> settings;
    private final CatchUpRateAdjuster rates;
    private MicrometerMetrics.Commits commits = new MicrometerMetrics.Commits(0, 0);

    ReplicationThrottleUpdater(
            BrokerReplicationStack member,
            MicrometerMetrics metrics,
            Function<ClusterImage, BalanceSettings> settings) {
        this.member = member;
        this.metrics = metrics;
        this.settings = settings;
        this.rates = new CatchUpRateAdjuster(
                member.followers().throttle(), member.leaders().intake());
    }

    /** To be called before the session starts, so that a broker that refills is throttled from its first byte. */
    void start() {
        metrics.register(Metric.COPY_RATE, rates::share);
        member.session().addListener((before, now, records) -> {
            if (before.index() == 0) {
                limit(now);
            }
        });
        member.loop().scheduleEvery(TICK_MS, this::tick);
    }

    private void tick() {
        MicrometerMetrics.Commits commitsNow = metrics.commits();
        rates.observe(commitsNow.meanMsSince(commits));
        commits = commitsNow;
        limit(member.session().image());
    }

    private void limit(ClusterImage image) {
        rates.limit(settings.apply(image).copyBytesPerSecond());
    }
}
