package io.lograft.it;

import java.util.Optional;
import org.junit.jupiter.api.Assumptions;

/**
 * What a test cannot do on this machine for lack of a program. It is printed as a line that begins with {@code Left out:}.
 * {@code bin/test} repeats such lines in its report, and fails for them in continuous integration.
 */
public record MissingProgram(String leftOut, String reason) {
    /** The exit status by which the project's scripts say that a program is not installed. */
    private static final int STATUS = 3;

    /** What a script says that it lacks, or nothing if it succeeded. Any other failure of the script is thrown. */
    public static Optional<MissingProgram> in(Shell.Result result, String leftOut) {
        if (result.status() == STATUS) {
            return Optional.of(new MissingProgram(leftOut, result.err().strip().replace('\n', ' ')));
        }
        result.orFail();
        return Optional.empty();
    }

    /** For a test that continues without this part. */
    public void report() {
        System.out.println("Left out: " + this);
    }

    /** For a test that cannot continue. */
    public void skipTest() {
        report();
        Assumptions.abort(toString());
    }

    @Override
    public String toString() {
        return leftOut + " (" + reason + ")";
    }
}
