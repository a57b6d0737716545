package io.lograft.cli;

/** Ends a CLI command with the line {@code error: CODE: message}. The exit status is 1, or 2 for a usage error. */
public final class CliFailure extends RuntimeException {
    /** The code for an invalid command line. */
    public static final String USAGE = "USAGE";

    private static final long serialVersionUID = 1L;

    private final String code;

    /**
     * Makes a failure.
     *
     * @param code one word in capitals; an {@code ErrorCode}'s name where one fits
     * @param message the failure and its cause, with the values that matter
     */
    public CliFailure(String code, String message) {
        super(message);
        this.code = code;
    }

    public String code() {
        return code;
    }
}
