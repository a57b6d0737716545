package io.lograft.bench.report;

import java.util.Locale;

/** One measured value of one benchmark round, stored as one line of the results file. */
public record BenchSample(String caseName, String system, int round, String figure, double value) {
    public static final String KAFKA = "Kafka";
    public static final String KAFKA_FSYNC = "Kafka with fsync";
    public static final String KAFKA_CLIENT = "Lograft, Kafka's client";
    public static final String SDK = "Lograft, SDK";
    public static final String BASELINE_SDK = "baseline, SDK";
    public static final String REFERENCE = "Lograft, the row's baseline";

    public static final String RATE = "1,000 records/s";
    public static final String BROKER_CPU = "brokers' CPU, µs a record";
    public static final String CLIENT_CPU = "client's CPU, µs a record";
    public static final String P50 = "p50, ms";
    public static final String P99 = "p99, ms";
    public static final String LONGEST = "longest time until a record is read, ms";
    public static final String LONGEST_WRITE = "longest time until a write is acknowledged, ms";
    public static final String MEMORY_PEAK = "a broker's peak resident memory, MiB";
    public static final String MEMORY_AT_REST = "a broker's resident memory after a rest, MiB";

    /** It is 1 in a round in which the system did not keep up with the rate, and otherwise 0. */
    public static final String BEHIND = "behind";

    /** The share of the CPU time of brokers and client that their JIT compilers took. */
    public static final String COMPILING = "compiling";

    /** A broker of the other system returned memory during the measurement, which takes CPU time. */
    public static final String DISTURBED = "disturbed";

    /** The time for the warm-up ran out while the system was still getting faster. */
    public static final String WARM_UP_UNFINISHED = "warm-up unfinished";

    /** The round ended with an error. */
    public static final String FAILED = "failed";

    /** The case did not run. The field {@code system} names the programs that were missing. */
    public static final String LEFT_OUT = "left out";

    static final String NOTE = "note";

    /** A sentence about the whole run. Once runs are merged, its field {@code system} lists the cases of its run. */
    public static BenchSample note(String text) {
        return new BenchSample(NOTE, "", 0, text, 0);
    }

    boolean isNote() {
        return caseName.equals(NOTE);
    }

    /** More is better for a rate, and less for every other figure. */
    static boolean isRate(String figure) {
        return figure.endsWith("/s");
    }

    static BenchSample parse(String line) {
        String[] fields = line.split("\t", -1);
        if (fields.length != 5) {
            throw new IllegalArgumentException("a result has five fields with tabs between them, unlike: " + line);
        }
        return new BenchSample(
                fields[0], fields[1], Integer.parseInt(fields[2]), fields[3], Double.parseDouble(fields[4]));
    }

    String line() {
        return String.format(Locale.ROOT, "%s\t%s\t%d\t%s\t%.4f", caseName, system, round, figure, value);
    }
}
