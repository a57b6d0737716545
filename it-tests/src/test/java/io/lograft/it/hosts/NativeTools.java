package io.lograft.it.hosts;

import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Compiles the programs in {@code it-tests/src/test/c}, each once for a JVM. It needs {@code cc}. */
public final class NativeTools {
    private static final Map<String, Path> COMPILED = new HashMap<>();

    private NativeTools() {}

    public static synchronized Path program(String name) {
        return COMPILED.computeIfAbsent(name, absent -> compile(name));
    }

    /** A library for {@code LD_PRELOAD}. */
    public static synchronized Path library(String name) {
        return COMPILED.computeIfAbsent(name, absent -> compile(name, "-shared", "-fPIC", "-U_FORTIFY_SOURCE", "-ldl"));
    }

    private static Path compile(String name, String... options) {
        try {
            Path result = Files.createTempFile(Shell.ROOT.resolve("it-tests/target"), name, "");
            result.toFile().deleteOnExit();
            Path source = Shell.ROOT.resolve("it-tests/src/test/c/" + name + ".c");
            List<String> command = new ArrayList<>(List.of("cc", "-O2", "-o", result.toString(), source.toString()));
            command.addAll(List.of(options));
            Commands.run(command.toArray(String[]::new));
            return result;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
