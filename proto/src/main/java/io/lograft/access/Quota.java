package io.lograft.access;

import java.math.BigDecimal;
import java.util.Locale;

/** A client quota: a per-second limit for a user or client id, which applies at each broker. */
public record Quota(Owner owner, Kind kind, double value) implements AccessEntry {
    /** The limited quantities; in lower case these are Kafka's names. */
    public enum Kind {
        PRODUCER_BYTE_RATE,
        CONSUMER_BYTE_RATE,
        /** A percentage of the time of one network thread. */
        REQUEST_PERCENTAGE,
        /** Partitions that are made or deleted, and other changes of the metadata. */
        CONTROLLER_MUTATION_RATE;

        /** Parses a quota's name. For an unknown one, throws IllegalArgumentException with the valid names. */
        public static Kind parse(String word) {
            return Names.parse("quota", values(), word);
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The user and client id that a quota applies to. A part is a name, {@link #EACH}, or empty where the quota does
     * not tell clients apart by it.
     */
    public record Owner(String user, String clientId) {
        /** Stands for the default quota, which applies separately to each user or client id. */
        public static final String EACH = "<default>";

        @Override
        public String toString() {
            return ((user.isEmpty() ? "" : "user " + user) + (clientId.isEmpty() ? "" : " client-id " + clientId))
                    .strip();
        }
    }

    public Quota {
        Names.check("the user or client id of a quota", owner.user() + owner.clientId());
        if (!Double.isFinite(value) || value <= 0) {
            throw new IllegalArgumentException(kind.word() + " must be above 0, not " + value);
        }
    }

    /** Returns a quota with a placeholder value, for removing the stored one by its key. */
    public static Quota ofAnySize(Owner owner, Kind kind) {
        return new Quota(owner, kind, Double.MAX_VALUE);
    }

    @Override
    public String key() {
        return Names.key("quota", owner.user(), owner.clientId(), kind);
    }

    @Override
    public String toString() {
        String size = value == Double.MAX_VALUE
                ? ""
                : "=" + BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
        return "quota " + kind.word() + size + " of " + owner;
    }
}
