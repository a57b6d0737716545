package io.lograft.broker.app;

import io.lograft.broker.app.lifecycle.BrokerLifecycle;
import io.lograft.broker.app.lifecycle.StopStage;
import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.cluster.SettingChangeListener;
import io.lograft.broker.replica.compaction.Compactor;
import io.lograft.metadata.control.BrokerSettings;
import java.util.List;
import java.util.function.Consumer;

/** Creates a compactor for each log directory, and connects them to the broker's settings. */
record CompactionWiring(
        BrokerSettings settings, MemoryPlan memory, BrokerReplicationStack member, Compactor.Stats stats) {

    void addTo(BrokerLifecycle lifecycle, Consumer<Throwable> fatal) {
        List<Compactor> compactors = Compactor.forEach(
                member.hosts().replicasByDirectory(), limits(settings), member.clocks(), stats, fatal);
        member.session()
                .addListener(new SettingChangeListener<>(
                        settings,
                        this::limits,
                        now -> compactors.forEach(compactor -> compactor.limitTo(now.bytesPerSecondMax()))));
        lifecycle.onStart(() -> compactors.forEach(Compactor::start));
        lifecycle.onStop(StopStage.BEFORE_LOGS_CLOSE, () -> compactors.forEach(Compactor::close));
    }

    private Compactor.Settings limits(BrokerSettings now) {
        return Compactor.Settings.of(now, memory);
    }
}
