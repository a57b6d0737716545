package io.lograft.broker.service;

import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.ProducedRecordSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds setting values that exceed what brokers support, so that a broker can refuse a client's config change before
 * submitting it to the metadata quorum. The quorum cannot enforce these limits itself: it must replay old log entries
 * unchanged, and accept the settings that mirrors and restores copy. Does no I/O.
 */
public final class SettingLimitChecker {
    /** How a client's change is handled that sets a greater batch size than brokers support. */
    public enum OnExcess {
        REFUSE,
        LOWER;

        public static OnExcess of(EffectiveSettingResolver broker) {
            return broker.atStart()
                            .get(ProducedRecordSettingTable.MESSAGE_BYTES_EXCESS)
                            .equals("lower")
                    ? LOWER
                    : REFUSE;
        }
    }

    private SettingLimitChecker() {}

    /** Returns a refusal if a topic setting, as written by the user, has two meanings or exceeds a limit. */
    static Optional<MetadataCommandReply> refusalOfTopic(Map<String, String> written, OnExcess onExcess) {
        return refusalOfAmbiguous(key -> SettingTable.ofTopics().get(key), written)
                .or(() -> refusal(ofTopic(written), onExcess));
    }

    /** Returns a refusal if a broker or group setting has two meanings or exceeds a limit. */
    static Optional<MetadataCommandReply> refusal(SettingsOwner owner, Map<String, String> written, OnExcess onExcess) {
        return refusalOfAmbiguous(key -> settingOf(owner, key), written)
                .or(() -> refusal(of(owner, written), onExcess));
    }

    /** Returns a refusal if a group's session timeout is outside the range that this broker allows. */
    public static Optional<MetadataCommandReply> refusalOfSession(
            EffectiveSettingResolver broker, Map<String, String> written) {
        Setting<Integer> session = GroupSettingTable.CONSUMER_SESSION;
        int least = broker.atStart().get(GroupSettingTable.GROUP_SESSION_MIN);
        int most = broker.atStart().get(GroupSettingTable.GROUP_SESSION_MAX);
        return Optional.ofNullable(written.get(session.keys().group()))
                .filter(value -> isUnderstood(session, value))
                .map(session::read)
                .filter(ms -> ms < least || ms > most)
                .map(ms -> MetadataCommandReply.refused(
                        ErrorCode.INVALID_CONFIG,
                        session.keys().group() + "=" + ms + " is not between "
                                + GroupSettingTable.GROUP_SESSION_MIN.key() + " (" + least + ") and "
                                + GroupSettingTable.GROUP_SESSION_MAX.key() + " (" + most + ")"));
    }

    /**
     * A value beyond a limit.
     *
     * @param effective the value that holds in its place
     */
    public record Excess(String key, String written, String effective) {}

    public static List<Excess> ofTopic(Map<String, String> settings) {
        Map<String, Setting<?>> known = SettingTable.ofTopics();
        return excesses(known::get, settings);
    }

    public static List<Excess> of(SettingsOwner owner, Map<String, String> settings) {
        return excesses(key -> settingOf(owner, key), settings);
    }

    private static Setting<?> settingOf(SettingsOwner owner, String key) {
        return owner.kind() == SettingsOwner.Kind.GROUP
                ? SettingTable.ofGroups().get(key)
                : changeableOfBrokers(key);
    }

    private static Optional<MetadataCommandReply> refusalOfAmbiguous(
            Function<String, Setting<?>> table, Map<String, String> written) {
        return written.entrySet().stream()
                .flatMap(one -> Optional.ofNullable(table.apply(one.getKey()))
                        .flatMap(setting -> setting.ambiguity(one.getValue()))
                        .map(reason -> one.getKey() + "=" + one.getValue().strip() + ": " + reason)
                        .stream())
                .findFirst()
                .map(message -> MetadataCommandReply.refused(ErrorCode.INVALID_CONFIG, message));
    }

    /** Returns null for a setting that cannot be changed at run time, which the quorum refuses whatever its value is. */
    private static Setting<?> changeableOfBrokers(String key) {
        Setting<?> setting = SettingTable.ofBrokers().get(SettingTable.brokerKey(key));
        return setting != null && setting.changesAtRunTime() ? setting : null;
    }

    private static List<Excess> excesses(Function<String, Setting<?>> table, Map<String, String> settings) {
        List<Excess> found = new ArrayList<>();
        settings.forEach((key, value) -> {
            Setting<?> setting = table.apply(key);
            if (setting != null && isUnderstood(setting, value) && setting.isAdjusted(value)) {
                found.add(new Excess(key, value.strip(), setting.plain(value)));
            }
        });
        return found;
    }

    /** Returns true if the value is valid user input. The quorum also stores other forms, such as non-Latin digits. */
    private static boolean isUnderstood(Setting<?> setting, String written) {
        try {
            return setting.allows(setting.plain(written));
        } catch (IllegalArgumentException notUnderstood) {
            return false;
        }
    }

    private static Optional<MetadataCommandReply> refusal(List<Excess> excesses, OnExcess onExcess) {
        String lowering =
                ". Brokers with " + ProducedRecordSettingTable.MESSAGE_BYTES_EXCESS.key() + "=lower take that instead";
        return excesses.stream()
                .filter(excess -> onExcess == OnExcess.REFUSE || !isBatchSize(excess))
                .findFirst()
                .map(excess -> MetadataCommandReply.refused(
                        ErrorCode.INVALID_CONFIG,
                        excess.key() + "=" + excess.written() + " is beyond what Lograft supports; the limit is "
                                + excess.effective() + (isBatchSize(excess) ? lowering : "")));
    }

    private static boolean isBatchSize(Excess excess) {
        Setting<Integer> batchSize = ProducedRecordSettingTable.MESSAGE_BYTES_MAX;
        return excess.key().equals(batchSize.key()) || excess.key().equals(batchSize.topicKey());
    }
}
