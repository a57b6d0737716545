package io.lograft.testing;

import java.util.Properties;

/**
 * How much a test does. It has its usual size in {@code bin/test --gate} and when it is run by name, and its full size with
 * {@code -Dtests.all=true}, as in {@code bin/test --all}. The quick run has the usual size, but {@linkplain TestSeeds one seed}.
 */
public final class TestSize {
    private static final boolean IS_ALL = Boolean.getBoolean("tests.all");

    private TestSize() {}

    /** The number of seeds, rounds or cases for this run. */
    public static <T> T of(T usual, T all) {
        return IS_ALL ? all : usual;
    }

    /** Returns whether this is the quick run, as in a plain {@code bin/test} or {@code mvn verify}. */
    public static boolean isQuick() {
        return isQuick(System.getProperties());
    }

    static boolean isQuick(Properties options) {
        return Boolean.parseBoolean(options.getProperty("tests.quick"));
    }
}
