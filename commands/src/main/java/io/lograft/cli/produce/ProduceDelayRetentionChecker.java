package io.lograft.cli.produce;

import io.lograft.client.Admin;
import io.lograft.client.LograftException;
import io.lograft.client.Operations;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.SettingUnit;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;

/** Rejects a {@code produce --delay} so long that the topic's retention would delete the record before it is due. */
final class ProduceDelayRetentionChecker {
    private ProduceDelayRetentionChecker() {}

    /**
     * Checks the delay. If the topic's settings cannot be read, for which a producer may lack permission, it only
     * prints a note.
     */
    static void check(Admin admin, String topic, Duration delay, PrintStream notes) {
        Map<String, String> settings;
        try {
            settings = admin.operations().topicSettings(topic).stream()
                    .collect(Collectors.toMap(Operations.Setting::name, Operations.Setting::value));
        } catch (LograftException unknown) {
            notes.println("note: the delay was not compared with the topic's retention: " + unknown.getMessage());
            return;
        }
        String retention = settings.getOrDefault("retention.ms", "");
        long retentionMs = retention.isEmpty() ? -1 : SettingUnit.MILLISECONDS.parse(retention);
        boolean deletes = settings.getOrDefault("cleanup.policy", "").contains("delete");
        if (deletes && retentionMs >= 0 && delay.toMillis() >= retentionMs) {
            throw new LograftException(
                    ErrorCode.INVALID_REQUEST,
                    "topic '" + topic + "' keeps records for " + Amount.ofSeconds(retentionMs / 1000)
                            + ", so they would expire before they are due: raise its retention.ms, or shorten --delay");
        }
    }
}
