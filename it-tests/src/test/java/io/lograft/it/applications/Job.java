package io.lograft.it.applications;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A record that tells the handler of every client what to do. The handler prints {@code began ID}, does what the record
 * says, and prints {@code done ID}. A handler of lists prints that for each record once it has finished them all.
 * A handler does not wait for its results, unless its client requires that.
 *
 * @param workMs how long the handler takes
 * @param resultCount how many records it writes to the topic of results, each with the value {@code ID/NUMBER}
 * @param fault what it does at the first attempt of any process
 */
record Job(int id, int workMs, int resultCount, Fault fault) {
    /** The value of the records of {@link Fault#INTERRUPT}. */
    static final String INTERRUPTED = "interrupted";
    /** The size of the record of {@link Fault#REFUSED}, which is above the limit of the topic of results. */
    static final int REFUSED_BYTES = 900_000;

    private static final int VALUE_LENGTH = 100;

    enum Fault {
        NONE,
        THROW,
        /** The handler waits until the file {@code released} exists. */
        HANG,
        /** The handler ends the process with the status 3. */
        EXIT,
        /** In place of its results, the handler sends a record that the topic refuses. */
        REFUSED,
        /** Before its results, the handler sends records that do not count, and interrupts or cancels these calls. */
        INTERRUPT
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
