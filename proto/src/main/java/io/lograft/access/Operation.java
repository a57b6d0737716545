package io.lograft.access;

/** An operation that an ACL allows or denies. All except {@code ALTER_ACCESS} have Kafka's names and meanings. */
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
    /**
     * The part of ALTER on the cluster that changes users and permissions. The {@code operator} role lacks it, and no
     * ACL can name it.
     */
    ALTER_ACCESS;

    /** Parses an operation's name. For an unknown one, throws IllegalArgumentException with the valid names. */
    public static Operation parse(String word) {
        return Names.parse("operation", values(), word);
    }

    /** Returns the name used in commands and messages, such as {@code describe-configs}. */
    public String word() {
        return Names.word(this);
    }

    /** Returns true if {@code other} is this operation or a part of it. */
    public boolean includes(Operation other) {
        return this == ALL || this == other || (this == ALTER && other == ALTER_ACCESS);
    }

    /**
     * Returns true if an ACL that allows this operation also allows {@code other}. An ACL that denies this operation
     * denies only the operations that it {@link #includes}.
     */
    public boolean implies(Operation other) {
        return includes(other)
                || switch (other) {
                    case DESCRIBE -> this == READ || this == WRITE || this == DELETE || this == ALTER;
                    case DESCRIBE_CONFIGS -> this == ALTER_CONFIGS;
                    default -> false;
                };
    }
}
