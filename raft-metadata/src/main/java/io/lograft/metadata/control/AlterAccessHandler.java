package io.lograft.metadata.control;

import io.lograft.access.AccessEntry;
import io.lograft.access.StoredPassword;
import io.lograft.metadata.access.AccessEntryValidator;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Handles the metadata command that changes ACLs, users and quotas. A change without effect produces no record, so the
 * command is idempotent.
 */
final class AlterAccessHandler {
    private AlterAccessHandler() {}

    static MetadataCommandResult decide(ClusterImage image, MetadataCommand.AlterAccess command) {
        Map<String, AccessEntry> present = image.access();
        Map<String, MetadataRecord> records = new TreeMap<>();
        for (AccessEntry entry : command.remove()) {
            if (present.containsKey(entry.key())) {
                records.put(entry.key(), new MetadataRecord.RemoveAccessRecord(present.get(entry.key())));
            }
        }
        for (AccessEntry entry : command.put()) {
            if (entry instanceof StoredPassword password && !password.isComplete()) {
                return MetadataCommandResult.refused(
                        ErrorCode.INVALID_REQUEST, "the " + password + " lacks a valid salt or key");
            }

            if (entry.equals(present.get(entry.key()))) {
                records.remove(entry.key());
            } else {
                records.put(entry.key(), new MetadataRecord.AccessRecord(entry));
            }
        }
        long added = records.keySet().stream()
                .filter(key -> !present.containsKey(key))
                .count();
        return AccessEntryValidator.refusalOfCount(present.size() + added)
                .map(failure -> MetadataCommandResult.refused(failure.code(), failure.message()))
                .orElseGet(() -> new MetadataCommandResult(List.copyOf(records.values()), MetadataCommandReply.OK));
    }
}
