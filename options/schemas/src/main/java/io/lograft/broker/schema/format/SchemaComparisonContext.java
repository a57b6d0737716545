package io.lograft.broker.schema.format;

/**
 * The context of one compatibility check between a reader schema and a writer schema: its direction and policy, the
 * names that error messages use for the two schemas, and a step limit.
 */
public final class SchemaComparisonContext {
    private static final String CANDIDATE = "the new schema";

    /** About a second of work. Schemas of the largest size need a fifth of it. */
    private static final int STEPS_MAX = 1_000_000;

    /** The comparison has used up its steps. */
    static final class StepLimitException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final String earlierName;
    private final boolean isBackward;
    private final CompatibilityPolicy policy;
    private int steps;

    private SchemaComparisonContext(String earlierName, boolean isBackward, CompatibilityPolicy policy) {
        this.earlierName = earlierName;
        this.isBackward = isBackward;
        this.policy = policy;
    }

    static SchemaComparisonContext backward(String earlierName, CompatibilityPolicy policy) {
        return new SchemaComparisonContext(earlierName, true, policy);
    }

    static SchemaComparisonContext forward(String earlierName, CompatibilityPolicy policy) {
        return new SchemaComparisonContext(earlierName, false, policy);
    }

    public String reader() {
        return isBackward ? CANDIDATE : earlierName;
    }

    public String writer() {
        return isBackward ? earlierName : CANDIDATE;
    }

    /** Formats a difference, such as "int in the new schema, but long in version 3". */
    public String contrast(Object ofReader, Object ofWriter) {
        return ofReader + " in " + reader() + ", but " + ofWriter + " in " + writer();
    }

    /**
     * Chooses the fix to suggest. Users can change only the new schema, so it depends on whether that is the reader or
     * the writer.
     */
    public String fixFor(String ifItReads, String ifItWrites) {
        return isBackward ? ifItReads : ifItWrites;
    }

    public boolean isLenient() {
        return policy == CompatibilityPolicy.LENIENT;
    }

    public void step() {
        SchemaTaskTimeoutException.throwIfInterrupted();
        if (++steps > STEPS_MAX) {
            throw new StepLimitException();
        }
    }
}
