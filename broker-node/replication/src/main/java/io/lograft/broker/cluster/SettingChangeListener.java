package io.lograft.broker.cluster;

import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.image.ClusterImage;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Gives a component its settings again whenever a change in the metadata has altered them. The component must have been
 * created with the settings of the start. Owned by: metadata loop.
 *
 * @param <T> the part of the settings that the component uses, which is compared with {@code equals}
 */
public final class SettingChangeListener<T> implements MetadataImageListener {
    private final BrokerSettings atStart;
    private final Function<BrokerSettings, T> reader;
    private final Consumer<T> component;
    private T applied;

    public SettingChangeListener(BrokerSettings atStart, Function<BrokerSettings, T> reader, Consumer<T> component) {
        this.atStart = atStart;
        this.reader = reader;
        this.component = component;
        this.applied = reader.apply(atStart);
    }

    @Override
    public void imageChanged(ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records) {
        if (now.sharesSettingsWith(before)) {
            return;
        }
        T current = reader.apply(atStart.at(now));
        if (!current.equals(applied)) {
            applied = current;
            component.accept(current);
        }
    }
}
