package io.lograft.cli.log;

import io.lograft.broker.dump.DumpedFileType;
import java.util.ArrayList;
import java.util.List;

/** The types of files that the options add to {@code log dump}. It is filled before a command runs. */
public final class DumpedFileTypes {
    private final List<DumpedFileType> types = new ArrayList<>();

    public void add(DumpedFileType type) {
        types.add(type);
    }

    List<DumpedFileType> all() {
        return List.copyOf(types);
    }
}
