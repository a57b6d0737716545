package io.lograft.cli.kafka;

/**
 * Thrown when a Kafka tool's command line is invalid, or uses an unsupported feature. The message is one line for the
 * user.
 */
public final class KafkaToolUsageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean isHelp;

    public KafkaToolUsageException(String message) {
        this(message, false);
    }

    private KafkaToolUsageException(String message, boolean isHelp) {
        super(message);
        this.isHelp = isHelp;
    }

    /** Creates the exception that carries the usage text for {@code --help}, which is no error. */
    static KafkaToolUsageException help(String usage) {
        return new KafkaToolUsageException(usage, true);
    }

    boolean isHelp() {
        return isHelp;
    }
}
