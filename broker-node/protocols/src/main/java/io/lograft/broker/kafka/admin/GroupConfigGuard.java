package io.lograft.broker.kafka.admin;

import io.lograft.broker.access.Caller;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.model.ErrorCode;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Stands between AlterConfigs and the controller, because some settings of a group need more rights than the request. */
public interface GroupConfigGuard {
    /** For a broker without queues. It cannot check who may choose a dead-letter topic, so it changes none. */
    GroupConfigGuard MISSING = (caller, change, submission) -> change.concernsDeadLetters()
            ? CompletableFuture.completedFuture(MetadataCommandReply.refused(
                    ErrorCode.INVALID_CONFIG, "this broker has no queues, so it changes no settings of dead letters"))
            : submission.apply(change);

    /** A change of one group's settings. */
    record Change(String group, Map<String, String> set, Collection<String> removed, boolean isValidateOnly) {
        private boolean concernsDeadLetters() {
            return Stream.of(
                            QueueSettingTable.SHARE_DEAD_LETTER_TOPIC.key(),
                            QueueSettingTable.SHARE_DEAD_LETTER_COPY.key(),
                            QueueSettingTable.SHARE_DEAD_LETTER_CHOOSER.key())
                    .anyMatch(key -> set.containsKey(key) || removed.contains(key));
        }
    }

    /** Refuses the change, or gives it to {@code submission}, perhaps amended. */
    CompletableFuture<MetadataCommandReply> change(
            Caller caller, Change change, Function<Change, CompletableFuture<MetadataCommandReply>> submission);
}
