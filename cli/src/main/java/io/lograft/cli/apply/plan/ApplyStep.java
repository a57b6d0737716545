package io.lograft.cli.apply.plan;

import io.lograft.cli.apply.model.FilePosition;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A step of a plan, with what the operator reads about it.
 *
 * @param position the first line that asks for it; empty for a removal
 * @param details one line for each value that changes
 * @param losses the ways in which it can delete records
 * @param warnings its other consequences that are easy to miss
 */
public record ApplyStep(
        ApplyChange change,
        Optional<FilePosition> position,
        String title,
        List<String> details,
        List<String> losses,
        List<String> warnings) {
    static ApplyStep of(ApplyChange change, String title) {
        return new ApplyStep(change, Optional.empty(), title, List.of(), List.of(), List.of());
    }

    ApplyStep at(FilePosition line) {
        return new ApplyStep(change, Optional.of(line), title, details, losses, warnings);
    }

    ApplyStep withDetails(List<String> lines) {
        return new ApplyStep(change, position, title, lines, losses, warnings);
    }

    ApplyStep withLosses(List<String> lines) {
        return new ApplyStep(change, position, title, details, lines, warnings);
    }

    /** Returns a copy that has these warnings too. */
    public ApplyStep withWarnings(List<String> more) {
        List<String> all = Stream.concat(warnings.stream(), more.stream()).toList();
        return new ApplyStep(change, position, title, details, losses, all);
    }
}
