package io.lograft.broker.service;

import io.lograft.broker.service.policy.TopicPolicy;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.ConnectionLimitSettings;
import io.lograft.metadata.control.DynamicSettings;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.control.TopicSettingConflictFinder;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.ErrorCode;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves admin requests that change the settings of running brokers and of groups. Errors are returned in the reply.
 * Thread-safe.
 */
public final class DynamicConfigService {
    private final MetadataCommandSubmitter controller;
    private final SettingLimitChecker.OnExcess onExcess;
    private final Function<MetadataCommand.AlterSettings, Optional<MetadataCommandReply>> refusalInState;

    /** Creates the service of a broker whose file has only defaults. */
    public DynamicConfigService(MetadataCommandSubmitter controller) {
        this.controller = controller;
        this.onExcess = SettingLimitChecker.OnExcess.REFUSE;
        this.refusalInState = change -> Optional.empty();
    }

    public DynamicConfigService(
            MetadataCommandSubmitter controller, EffectiveSettingResolver broker, Supplier<ClusterImage> image) {
        this.controller = controller;
        this.onExcess = SettingLimitChecker.OnExcess.of(broker);
        this.refusalInState =
                change -> ConnectionLimitSettings.lockOutWithFile(image.get(), change, broker::startedWith)
                        .flatMap(DynamicConfigService::invalid)
                        .or(() -> new TopicSettingConflictFinder(broker::startedWith).refusal(image.get(), change))
                        .or(() -> refusalOfResumedIds(image.get(), change));
    }

    /** Changes settings. Those that are removed or set to an empty value return to their defaults. */
    public CompletableFuture<MetadataCommandReply> alter(
            SettingsOwner owner, Map<String, String> set, Collection<String> removed, boolean validateOnly) {
        Optional<String> announced =
                set.keySet().stream().filter(DynamicSettings::isAnnounced).findFirst();
        if (announced.isPresent()) {
            return CompletableFuture.completedFuture(MetadataCommandReply.refused(
                    ErrorCode.INVALID_CONFIG, announced.get() + " is set in each broker's file"));
        }
        return TopicAdminService.checkSizes("'" + owner.name() + "'", set, removed)
                .or(() -> refusalOfSynonyms(set))
                .or(() -> refusalOfPolicy(owner, set))
                .or(() -> SettingLimitChecker.refusal(owner, set, onExcess))
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> {
                    SettingChange change = SettingChange.of(owner, set, removed);
                    // Kafka's older call replaces all settings of a broker, and would remove those that it announced.
                    change.removed().removeIf(DynamicSettings::isAnnounced);
                    var command =
                            new MetadataCommand.AlterSettings(owner, change.set(), change.removed(), validateOnly);
                    return refusalInState
                            .apply(command)
                            .map(CompletableFuture::completedFuture)
                            .orElseGet(() -> controller.submit(command));
                });
    }

    /** Only the registry may end a pause of its ids, because they must first jump as often as the setting says. */
    private static Optional<MetadataCommandReply> refusalOfResumedIds(
            ClusterImage image, MetadataCommand.AlterSettings change) {
        Setting<Integer> paused = OperationsSettingTable.SCHEMA_IDS_PAUSED;
        if (!image.areSchemaIdsPaused() || !change.owner().equals(SettingsOwner.ALL_BROKERS)) {
            return Optional.empty();
        }
        String value = change.set().get(paused.key());
        boolean isLowered = value != null
                && paused.allows(value)
                && paused.read(value) < image.dueSchemaIdJumps().orElseThrow();
        return isLowered || change.remove().contains(paused.key())
                ? invalid(paused.key() + " cannot be removed or lowered, because new schemas could get ids that records"
                        + " name. To end the pause, run: lograft schema config --mode READWRITE")
                : Optional.empty();
    }

    /** Some settings are described under Kafka's name too. If a tool changes one name and sends both, neither may win. */
    private static Optional<MetadataCommandReply> refusalOfSynonyms(Map<String, String> set) {
        for (Map.Entry<String, String> written : set.entrySet()) {
            String key = SettingTable.brokerKey(written.getKey());
            if (!set.getOrDefault(key, written.getValue()).equals(written.getValue())) {
                return invalid(written.getKey() + " and " + key + " are the same setting; give them the same value");
            }
        }
        return Optional.empty();
    }

    /**
     * Refuses an invalid topic policy, or one for a single broker, which clients could bypass through any other broker.
     */
    private static Optional<MetadataCommandReply> refusalOfPolicy(SettingsOwner owner, Map<String, String> set) {
        for (Setting<?> setting : TopicPolicy.SETTINGS) {
            String value = set.getOrDefault(setting.key(), "");
            if (value.isBlank()) {
                continue;
            }
            if (!owner.equals(SettingsOwner.ALL_BROKERS)) {
                return invalid(setting.key() + " can only be changed for all brokers");
            }
            try {
                setting.read(value);
            } catch (IllegalArgumentException wrong) {
                return invalid(setting.key() + " is '" + TopicNameAndConfigValidator.abbreviate(value) + "' ("
                        + wrong.getMessage() + "), allowed is " + setting.allowed());
            }
        }
        return Optional.empty();
    }

    private static Optional<MetadataCommandReply> invalid(String message) {
        return Optional.of(MetadataCommandReply.refused(ErrorCode.INVALID_CONFIG, message));
    }
}
