package io.lograft.broker.group;

import java.util.List;

/**
 * An action that the group coordinator's state machine returns instead of doing I/O itself. The caller carries out the
 * actions in order.
 */
public sealed interface GroupEffect {

    /** Append these records as one batch. The shard has replayed them already. */
    record Append(List<GroupRecord> records) implements GroupEffect {
        public Append {
            records = List.copyOf(records);
        }
    }

    /** Answer the request once everything that was appended before is committed. Each request is answered once. */
    record Reply(long requestId, GroupReply reply) implements GroupEffect {}

    /** Ask the transaction's coordinator whether it has ended, and if so bring its marker. Repeated while needed. */
    record Resolve(String groupId, OffsetCommitTransactionId transaction) implements GroupEffect {}
}
