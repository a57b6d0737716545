package io.lograft.cli.kafka;

/**
 * A command line that makes no sense, or asks for a missing feature; the message is one line for a person.
 */
final class WrongToolUsageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean isHelp;

    WrongToolUsageException(String message) {
        this(message, false);
    }

    private WrongToolUsageException(String message, boolean isHelp) {
        super(message);
        this.isHelp = isHelp;
    }

    /** Not wrong, but nothing to run either: the user asks for help. */
    static WrongToolUsageException help(String usage) {
        return new WrongToolUsageException(usage, true);
    }

    boolean isHelp() {
        return isHelp;
    }
}
