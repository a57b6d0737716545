package io.lograft.broker.cluster;

import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Notifies a listener whenever the set of other live brokers changes. The set is empty while this broker is not live
 * itself. Owned by: metadata loop.
 */
public final class LiveBrokerNotifier implements MetadataImageListener {
    private final BrokerId self;
    private final Consumer<Set<BrokerId>> listener;
    private Set<BrokerId> lastNotified = Set.of();

    /** Creates a notifier that calls the listener on the metadata loop. */
    public LiveBrokerNotifier(BrokerId self, Consumer<Set<BrokerId>> listener) {
        this.self = self;
        this.listener = listener;
    }

    @Override
    public void imageChanged(ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records) {
        Set<BrokerId> live = now.brokers().values().stream()
                .filter(BrokerImage::isLive)
                .map(BrokerImage::id)
                .collect(Collectors.toSet());
        Set<BrokerId> peers = live.remove(self) ? live : Set.of();
        if (!peers.equals(lastNotified)) {
            lastNotified = Set.copyOf(peers);
            listener.accept(lastNotified);
        }
    }
}
