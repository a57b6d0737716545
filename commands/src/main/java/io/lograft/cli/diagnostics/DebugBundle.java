package io.lograft.cli.diagnostics;

import io.lograft.broker.report.SecretRedactor;
import io.lograft.client.Diagnostics;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Holds the diagnostic files that the CLI collects for troubleshooting, and lists what could not be collected. Not
 * thread-safe.
 */
final class DebugBundle {
    private final Map<String, String> files = new TreeMap<>();
    private final SortedSet<Integer> brokers = new TreeSet<>();
    private final List<String> missing = new ArrayList<>();

    void add(String name, String text) {
        files.put(name, SecretRedactor.PATTERNS_ONLY.redact(text));
    }

    /** Adds a broker's report. The broker has already redacted its secrets, which only it knows. */
    void add(Diagnostics.BrokerReport report) {
        if (!report.files().isEmpty() && !brokers.add(report.brokerId())) {
            return;
        }
        // The names come over the network, and must not lead out of the folder into which the bundle is unpacked.
        report.files()
                .forEach((name, text) ->
                        files.put("broker-" + report.brokerId() + "/" + name.replaceAll("[^\\w.-]|^\\.", "_"), text));
        report.failures().forEach(failure -> addMissing("broker " + report.brokerId(), failure));
    }

    void addMissing(String what, String why) {
        missing.add(what + ": " + SecretRedactor.PATTERNS_ONLY.redact(why));
    }

    /** The brokers that have answered. */
    List<Integer> brokers() {
        return List.copyOf(brokers);
    }

    List<String> missing() {
        return List.copyOf(missing);
    }

    /** A zip archive with all files in this folder. */
    byte[] zip(String folder) throws IOException {
        Map<String, String> all = new TreeMap<>(files);
        if (!missing.isEmpty()) {
            all.put("missing.txt", String.join("\n", missing) + "\n");
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (Map.Entry<String, String> file : all.entrySet()) {
                zip.putNextEntry(new ZipEntry(folder + "/" + file.getKey()));
                zip.write(file.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
        return bytes.toByteArray();
    }
}
