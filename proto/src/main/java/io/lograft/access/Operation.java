package io.lograft.access;

/** An action on a resource. All but the last are Kafka's, by name and meaning. */
public enum Operation {
    ALL,
    READ,
    WRITE,
    CREATE,
    DELETE,
    ALTER,
    DESCRIBE,
    CLUSTER_ACTION,
    DESCRIBE_CONFIGS,
    ALTER_CONFIGS,
    IDEMPOTENT_WRITE,
    /** The part of ALTER on the cluster that changes users and rights. The role operator lacks it; no rule names it. */
    ALTER_ACCESS;

    /** Throws IllegalArgumentException, with all words, for an unknown one. */
    public static Operation parse(String word) {
        return Names.parse("operation", values(), word);
    }

    /** As commands and messages write it. */
    public String word() {
        return Names.word(this);
    }

    /** True where the other is this operation or a part of it. */
    public boolean includes(Operation other) {
        return this == ALL || this == other || (this == ALTER && other == ALTER_ACCESS);
    }

    /** True where allowing this allows the other. Denying it denies only the operations that it includes. */
    public boolean implies(Operation other) {
        return includes(other)
                || switch (other) {
                    case DESCRIBE -> this == READ || this == WRITE || this == DELETE || this == ALTER;
                    case DESCRIBE_CONFIGS -> this == ALTER_CONFIGS;
                    default -> false;
                };
    }
}
