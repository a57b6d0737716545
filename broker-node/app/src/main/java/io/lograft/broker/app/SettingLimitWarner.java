package io.lograft.broker.app;

import io.lograft.broker.cluster.MetadataImageListener;
import io.lograft.broker.service.SettingLimitChecker;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Logs a warning for each setting in the metadata whose value exceeds what Lograft supports. An earlier version or a
 * mirror may have stored it. Owned by: metadata loop.
 */
final class SettingLimitWarner implements MetadataImageListener {
    private final Consumer<String> warnings;

    SettingLimitWarner(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    @Override
    public void imageChanged(ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records) {
        if (records.isEmpty()) {
            now.topics().forEach(topic -> check(before, topic));
            now.settingsOwners().forEach(owner -> check(before, now, owner));
            return;
        }
        for (MetadataRecord record : records.get()) {
            switch (record) {
                case MetadataRecord.TopicRecord topic -> now.topic(topic.id()).ifPresent(found -> check(before, found));
                case MetadataRecord.SettingsRecord settings -> check(before, now, settings.owner());
                default -> {}
            }
        }
    }

    private void check(ClusterImage before, TopicImage topic) {
        warn(
                "topic " + topic.name(),
                before.topic(topic.id())
                        .map(former -> SettingLimitChecker.ofTopic(former.configs()))
                        .orElse(List.of()),
                SettingLimitChecker.ofTopic(topic.configs()));
    }

    private void check(ClusterImage before, ClusterImage now, SettingsOwner owner) {
        warn(
                (owner.kind().name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + owner.name()).strip(),
                SettingLimitChecker.of(owner, before.settings(owner)),
                SettingLimitChecker.of(owner, now.settings(owner)));
    }

    private void warn(String owner, List<SettingLimitChecker.Excess> known, List<SettingLimitChecker.Excess> present) {
        present.stream()
                .filter(excess -> !known.contains(excess))
                .forEach(excess -> warnings.accept(owner + ": " + excess.key() + "=" + excess.written()
                        + " is beyond what Lograft supports, so " + excess.effective() + " applies"));
    }
}
