package io.lograft.it.applications;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A record that tells the handler of every client what to do. The handler prints {@code began ID}, does what the record
 * says, and prints {@code done ID}.
 *
 * @param workMs how long the handler takes
 * @param resultCount how many records it writes to the topic of results, each with the value {@code ID/NUMBER}
 * @param fault what it does at the first attempt of any process
 */
record Job(int id, int workMs, int resultCount, Fault fault) {
    private static final int VALUE_LENGTH = 100;

    enum Fault {
        NONE,
        THROW,
        /** The handler waits until the file {@code released} exists. */
        HANG
    }

    static Job parse(String value) {
        String[] words = value.strip().split(" ", -1);
        return new Job(
                Integer.parseInt(words[0]),
                Integer.parseInt(words[1]),
                Integer.parseInt(words[2]),
                Fault.valueOf(words[3]));
    }

    String value() {
        String text = id + " " + workMs + " " + resultCount + " " + fault;
        return text + " ".repeat(VALUE_LENGTH - text.length());
    }

    List<String> results() {
        return IntStream.range(0, resultCount)
                .mapToObj(number -> id + "/" + number)
                .toList();
    }
}
