package io.lograft.cli.apply.file;

import io.lograft.cli.apply.model.FilePosition;
import java.util.HashMap;
import java.util.Map;

/** Remembers where each thing was declared, to refuse a second entry for it in any file of a run. */
final class DeclaredNameTracker {
    private final Map<String, FilePosition> positions = new HashMap<>();

    /** Records a thing that its description identifies, such as "topic orders". */
    void add(String description, FilePosition position) {
        add(description, description, position);
    }

    void add(String key, String description, FilePosition position) {
        FilePosition former = positions.putIfAbsent(key, position);
        if (former != null) {
            throw position.mistake(description + " is already declared at " + former);
        }
    }
}
