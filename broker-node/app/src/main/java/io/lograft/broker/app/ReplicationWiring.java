package io.lograft.broker.app;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.IneffectiveSettings;
import io.lograft.broker.app.lifecycle.BrokerLifecycle;
import io.lograft.broker.app.lifecycle.StopStage;
import io.lograft.broker.app.member.BrokerIsolationMonitor;
import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.app.member.ReplicationStackSettingsFactory;
import io.lograft.broker.balance.BalanceSettings;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.cluster.SettingChangeListener;
import io.lograft.broker.cluster.UncleanElectionAlarm;
import io.lograft.broker.host.LockedLogDirectories;
import io.lograft.broker.metrics.MicrometerMetrics;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.setting.StorageSettingTable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the {@link BrokerReplicationStack} to the settings, metrics and monitors of a real process. */
record ReplicationWiring(
        BrokerConfig config, BrokerSettings settings, BrokerReplicationStack member, LockedLogDirectories storages) {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationWiring.class);

    /** Adds everything but the start of the stack itself, which has to wait for all other features. */
    void addTo(BrokerLifecycle lifecycle, MicrometerMetrics metrics) {
        BrokerSession session = member.session();
        session.addListener(new UncleanElectionAlarm(config.brokerId(), metrics));
        session.addListener(new SettingChangeListener<>(
                settings, now -> ReplicationStackSettingsFactory.maintenance(config, now), member::reconfigure));
        session.addListener(new SettingChangeListener<>(
                settings,
                now -> now.get(StorageSettingTable.SCRUB_BYTES_PER_SECOND),
                ReplicationWiring::warnOfScrubRate));

        BrokerGauges gauges = new BrokerGauges(metrics, config, session);
        gauges.ofPartitions(member.registry());
        gauges.ofStorage(member.registry(), storages, member.hosts(), member.clocks());
        member.repairs().scrubs().forEach(gauges::ofScrub);
        member.repairs().repairers().forEach(gauges::ofRepairs);

        lifecycle.onStart(() -> {
            new BrokerIsolationMonitor(member).start();
            new ReplicationThrottleUpdater(member, metrics, image -> BalanceSettings.of(settings.at(image))).start();
        });
        lifecycle.onStop(StopStage.SESSIONS, () -> {
            member.moves().close();
            member.links().close();
            session.close();
        });
        lifecycle.onStop(StopStage.SERVICES, member.peers()::close);
    }

    private static void warnOfScrubRate(long bytesPerSecond) {
        String key = StorageSettingTable.SCRUB_BYTES_PER_SECOND.key();
        IneffectiveSettings.warning(key, Long.toString(bytesPerSecond))
                .ifPresent(reason -> LOG.warn("{} {}", key, reason));
    }
}
