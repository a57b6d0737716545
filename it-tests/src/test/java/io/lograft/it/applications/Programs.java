package io.lograft.it.applications;

import io.lograft.it.fixtures.InstalledPackages;
import io.lograft.it.fixtures.PageProgram;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The application of each client, installed into a folder with what it needs. */
final class Programs {
    private static final Path SOURCES = Shell.ROOT.resolve("it-tests/src/test/applications");
    private static final String SIMPLE_API = "docs/clients/simple-api.md";

    private final Path packages;
    /** Generated code has the name of the Python package, so it needs a folder of its own. */
    private final Path generated;

    private final String python;

    Programs(Path folder) throws IOException, InterruptedException {
        packages = Files.createDirectory(folder.resolve("packages"));
        generated = Files.createDirectory(folder.resolve("generated"));
        python = InstalledPackages.python(packages);
        InstalledPackages.node(packages);
        Shell.inRoot().run(PageProgram.WAIT, "examples/build", "python").orFail();
        Shell.inRoot()
                .run(PageProgram.WAIT, "cp", "-r", "examples/target/python/lograft", generated.toString())
                .orFail();
        copy(packages, "handler.py", "with_package.py", "with_asyncio.py", "with-package.mjs");
        copy(generated, "handler.py", "with_generated_code.py");
        Map<String, PageProgram> loops = Map.of(
                "HEARTBEATS", PageProgram.after("## Heartbeats", SIMPLE_API, "python"),
                "RENEWAL", PageProgram.after("## Renew a token", SIMPLE_API, "python"),
                "GROUP", PageProgram.after("## Subscribe", SIMPLE_API, "python"),
                "STAGE", PageProgram.after("## Transact", SIMPLE_API, "python"),
                "QUEUE", PageProgram.after("## The simple API", "docs/queues/workers.md", "python"));
        for (Map.Entry<String, PageProgram> loop : loops.entrySet()) {
            Files.writeString(
                    generated.resolve(loop.getKey() + ".loop"), loop.getValue().source());
        }
    }

    private static void copy(Path folder, String... files) throws IOException {
        for (String file : files) {
            Files.copy(SOURCES.resolve(file), folder.resolve(file));
        }
    }

    List<String> command(Client client, Role role, String name, String instance) {
        List<String> command = new ArrayList<>(
                switch (client) {
                    case SDK, SDK_POLL_LOOP -> java(client);
                    case PYTHON ->
                        List.of(python, packages.resolve("with_package.py").toString());
                    case PYTHON_ASYNCIO ->
                        List.of(python, packages.resolve("with_asyncio.py").toString());
                    case NODE ->
                        List.of("node", packages.resolve("with-package.mjs").toString());
                    case GENERATED ->
                        List.of(
                                python,
                                generated.resolve("with_generated_code.py").toString());
                });
        command.addAll(List.of(role.name(), name, instance));
        return command;
    }

    private static List<String> java(Client client) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-Xmx96m",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dlogback.configurationFile=" + SOURCES.resolve("logback.xml"),
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                SdkApplicationMain.class.getName(),
                client.name());
    }
}
