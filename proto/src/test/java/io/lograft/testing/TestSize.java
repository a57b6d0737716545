package io.lograft.testing;

/**
 * How much a test does: little by default, as in {@code bin/test}, and everything with {@code -Dtests.all=true}, as in
 * {@code bin/test --all}.
 */
public final class TestSize {
    private static final boolean IS_ALL = Boolean.getBoolean("tests.all");

    private TestSize() {}

    /** The number of seeds, rounds or cases for this run. */
    public static <T> T of(T quick, T all) {
        return IS_ALL ? all : quick;
    }
}
