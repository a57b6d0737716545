package io.lograft.it.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The seconds that classes usually take in each kind of run. A line of the file is {@code SIZE CLASS SECONDS}. */
final class ClassTimes {
    /** A class that is not listed takes less than this. */
    private static final long LISTED_SECONDS_MIN = 2;

    private final List<String> comments = new ArrayList<>();
    private final Map<String, Long> seconds = new TreeMap<>();

    ClassTimes(Path file) throws IOException {
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith("#")) {
                comments.add(line);
            } else {
                int lastSpace = line.lastIndexOf(' ');
                seconds.put(line.substring(0, lastSpace), Long.parseLong(line.substring(lastSpace + 1)));
            }
        }
    }

    /**
     * Describes the classes that take half as long again as they did, and ten seconds more. Machines differ, so the listed times
     * are first multiplied by the median of all ratios.
     */
    List<String> slowerClasses(String size, Map<String, Double> now) {
        List<Double> ratios = now.keySet().stream()
                .filter(name -> seconds.containsKey(key(size, name)))
                .map(name -> now.get(name) / seconds.get(key(size, name)))
                .sorted()
                .toList();
        if (ratios.isEmpty()) {
            return List.of();
        }
        double pace = ratios.get((ratios.size() - 1) / 2);
        List<String> slower = new ArrayList<>();
        now.forEach((name, took) -> {
            boolean isListed = seconds.containsKey(key(size, name));
            double expected = pace * seconds.getOrDefault(key(size, name), LISTED_SECONDS_MIN);
            if (took > 1.5 * expected && took > expected + 10) {
                String before = isListed ? "expected " + Math.round(expected) + " s" : "not listed yet";
                slower.add(name + ": " + Math.round(took) + " s, " + before);
            }
        });
        return slower;
    }

    /** Writes the file with the times of this run in place of the earlier ones. */
    void write(Path file, String size, Map<String, Double> now) throws IOException {
        Map<String, Long> merged = new TreeMap<>(seconds);
        now.forEach((name, took) -> merged.put(key(size, name), Math.round(took)));
        merged.values().removeIf(took -> took < LISTED_SECONDS_MIN);
        List<String> lines = new ArrayList<>(comments);
        merged.forEach((key, took) -> lines.add(key + " " + took));
        Files.write(file, lines);
    }

    private static String key(String size, String name) {
        return size + " " + name.replaceFirst("^io\\.lograft\\.", "");
    }
}
