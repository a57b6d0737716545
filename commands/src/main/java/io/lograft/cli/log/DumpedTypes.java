package io.lograft.cli.log;

import io.lograft.broker.dump.DumpedFileType;
import io.lograft.broker.dump.DumpedTopic;
import java.util.ArrayList;
import java.util.List;

/** The types of files and of records that the options add to {@code log dump}. It is filled before a command runs. */
public final class DumpedTypes {
    private final List<DumpedFileType> types = new ArrayList<>();
    private final List<DumpedTopic> topics = new ArrayList<>();

    public void add(DumpedFileType type) {
        types.add(type);
    }

    public void add(DumpedTopic topic) {
        topics.add(topic);
    }

    List<DumpedTopic> topics() {
        return List.copyOf(topics);
    }

    List<DumpedFileType> files() {
        return List.copyOf(types);
    }
}
