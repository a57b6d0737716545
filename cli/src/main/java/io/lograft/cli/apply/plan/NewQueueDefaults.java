package io.lograft.cli.apply.plan;

import io.lograft.cli.apply.model.ClusterSnapshot;
import io.lograft.cli.apply.model.DeclaredSettings;
import io.lograft.client.queue.NewQueue;
import io.lograft.metadata.setting.Setting;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Tells which settings of a queue were chosen for it, by comparing them with those that a new queue would get. */
final class NewQueueDefaults {
    private NewQueueDefaults() {}

    /** Returns the settings in which the queue differs from a new one. It leaves out those whose default is not known. */
    static SortedMap<String, String> deviations(ClusterSnapshot.Queue queue, ClusterSnapshot.Settings brokers) {
        Map<String, String> ofSdk = NewQueue.of(queue.name()).defaults();
        SortedMap<String, String> deviations = new TreeMap<>();
        queue.settings().forEach((key, value) -> {
            if (DeclaredSettings.QUEUE.isDeclarable(key)) {
                Optional.ofNullable(ofSdk.get(key))
                        .or(() -> inherited(DeclaredSettings.QUEUE.table().get(key), brokers))
                        .filter(usual -> !DeclaredSettings.QUEUE.isSame(key, usual, value))
                        .ifPresent(_ -> deviations.put(key, value));
            }
        });
        return deviations;
    }

    private static Optional<String> inherited(Setting<?> setting, ClusterSnapshot.Settings brokers) {
        String key = setting.keys().broker();
        return key.isEmpty()
                ? setting.defaultText()
                : Optional.ofNullable(brokers.effective().get(key));
    }
}
