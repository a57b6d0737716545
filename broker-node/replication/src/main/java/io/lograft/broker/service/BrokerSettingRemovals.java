package io.lograft.broker.service;

import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.DynamicSettings;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tells an operator what the removal of brokers' settings does not do. Kafka's protocol ignores such a removal silently. Pure.
 *
 * @param before the metadata before the change
 */
public record BrokerSettingRemovals(ClusterImage before, SettingsOwner owner, SettingChange change) {
    /** Returns a removed key that no broker knows, and that is not set either. */
    public Optional<String> unknownKey() {
        return change.removed().stream()
                .filter(key -> !SettingTable.ofBrokers().containsKey(key) && !isSet(owner, key))
                .findFirst();
    }

    /** Returns false if the change only removes settings that this owner does not have. */
    public boolean changesAnything() {
        return !change.set().isEmpty() || change.removed().stream().anyMatch(key -> isSet(owner, key));
    }

    /** Returns a sentence for each key that was not set, and for each that stays set for single brokers. */
    public List<String> notes() {
        List<String> notes = new ArrayList<>();
        boolean isForAll = owner.equals(SettingsOwner.ALL_BROKERS);
        for (String key : change.removed()) {
            if (!isSet(owner, key)) {
                notes.add(
                        key + " was not set at run time for " + (isForAll ? "all brokers" : "broker " + owner.name()));
            }
            List<BrokerId> keeping = before.brokers().keySet().stream()
                    .filter(broker -> isForAll && isSet(SettingsOwner.broker(broker), key))
                    .toList();
            if (!keeping.isEmpty()) {
                notes.add(
                        key + " stays set for broker " + Amount.some(keeping) + "; name the broker to remove it there");
            }
        }
        return notes;
    }

    /** A value that a broker has copied from its file cannot be removed. */
    private boolean isSet(SettingsOwner by, String key) {
        return before.settings(by).containsKey(key) && !DynamicSettings.isAnnounced(key);
    }
}
