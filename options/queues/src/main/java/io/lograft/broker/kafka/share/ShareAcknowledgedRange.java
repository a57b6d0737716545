package io.lograft.broker.kafka.share;

import io.lograft.broker.queue.QueueSettlement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A range of offsets that a Kafka share consumer acknowledges.
 *
 * @param types the acknowledgement types: either one for the whole range, or one for each offset
 */
record ShareAcknowledgedRange(long first, long last, List<Byte> types) {
    /**
     * Indexed by Kafka's acknowledge type. The first is a gap: the client found no record at an offset that it
     * acquired.
     */
    private static final List<QueueSettlement.Kind> KINDS = List.of(
            QueueSettlement.Kind.ACCEPT,
            QueueSettlement.Kind.ACCEPT,
            QueueSettlement.Kind.RETRY,
            QueueSettlement.Kind.REJECT,
            QueueSettlement.Kind.RENEW);

    /**
     * Returns why the ranges of one partition are invalid, if they are. Only a request flagged as a renewal may renew.
     */
    static Optional<String> validationError(List<ShareAcknowledgedRange> ranges, boolean isRenewal) {
        long before = -1;
        for (ShareAcknowledgedRange range : ranges) {
            if (range.first <= before || range.last < range.first || range.last == Long.MAX_VALUE) {
                return Optional.of(range.name() + " are no range, or do not follow the range before them");
            }
            if (range.types.size() != 1 && range.types.size() != range.last - range.first + 1) {
                return Optional.of(range.name() + " have " + range.types.size() + " types of acknowledgement");
            }
            for (byte type : range.types) {
                if (type < 0 || type >= KINDS.size() || (KINDS.get(type) == QueueSettlement.Kind.RENEW && !isRenewal)) {
                    return Optional.of(range.name() + " have the type " + type + ", which this request does not allow");
                }
            }
            before = range.last;
        }
        return Optional.empty();
    }

    private String name() {
        return "the offsets " + first + " to " + last;
    }

    /**
     * Returns one settlement for each range of consecutive offsets with the same type. The ranges must have no
     * {@link #validationError}.
     */
    static List<QueueSettlement> settlements(List<ShareAcknowledgedRange> ranges) {
        List<QueueSettlement> settlements = new ArrayList<>();
        for (ShareAcknowledgedRange range : ranges) {
            List<Byte> types = range.types;
            int start = 0;
            for (int at = 1; at <= types.size(); at++) {
                if (at == types.size() || !types.get(at).equals(types.get(start))) {
                    long last = at == types.size() ? range.last : range.first + at - 1;
                    settlements.add(new QueueSettlement(
                            range.first + start, last, KINDS.get(types.get(start)), QueueSettlement.BY_POLICY, ""));
                    start = at;
                }
            }
        }
        return settlements;
    }
}
