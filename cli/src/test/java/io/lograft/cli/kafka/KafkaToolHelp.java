package io.lograft.cli.kafka;

import io.lograft.cli.CommandOutputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Opens this package to the reference of commands. */
public final class KafkaToolHelp {
    private KafkaToolHelp() {}

    /** What each of Kafka's commands answers to {@code --help}, by the name of its script. */
    public static SortedMap<String, String> ofAll() {
        SortedMap<String, String> help = new TreeMap<>();
        for (String tool : KafkaTools.names()) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            KafkaTools.run(List.of(tool, "--help"), Map.of(), CommandOutputStream.to(out), System.err);
            help.put(tool + ".sh", out.toString(StandardCharsets.UTF_8).strip());
        }
        return help;
    }
}
