package io.lograft.cli.apply.model;

import io.lograft.cli.CliFailure;
import io.lograft.model.ErrorCode;

/** A line of a file that {@code apply} reads. Lines count from 1. */
public record FilePosition(String file, int line) {
    /** Returns the failure for a mistake at this line. */
    public CliFailure mistake(String cause) {
        return refusal(ErrorCode.INVALID_CONFIG, cause);
    }

    /** Returns the failure for something at this line that the cluster refuses with this code. */
    public CliFailure refusal(ErrorCode code, String cause) {
        return new CliFailure(code.name(), this + ": " + cause);
    }

    @Override
    public String toString() {
        return file + ":" + line;
    }
}
