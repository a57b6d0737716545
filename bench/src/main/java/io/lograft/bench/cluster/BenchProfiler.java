package io.lograft.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Samples where a broker's CPU time goes, with async-profiler, which Maven fetches. */
public final class BenchProfiler {
    private static final String ARTIFACT = "tools.profiler:async-profiler:4.6";

    private final BenchEnvironment workbench;
    private final Path library;

    public BenchProfiler(BenchEnvironment workbench) throws IOException, InterruptedException {
        this.workbench = workbench;
        Path directory = workbench.newDirectory("profiler");
        workbench.run(
                "mvn",
                "-B",
                "-q",
                "-N",
                "dependency:copy",
                "-Dartifact=" + ARTIFACT,
                "-Dmdep.stripVersion=true",
                "-DoutputDirectory=" + directory);
        String entry = (System.getProperty("os.arch").equals("aarch64") ? "linux-arm64" : "linux-x64")
                + "/libasyncProfiler.so";
        String jar = directory.resolve("async-profiler.jar").toString();
        workbench.run(BenchEnvironment.jdk("jar"), "-x", "-f", jar, "-C", directory.toString(), entry);
        library = directory.resolve(entry);
    }

    public void start(long pid) throws IOException, InterruptedException {
        command(pid, "start,event=cpu,interval=1ms,threads");
    }

    /** Prints the hottest methods, and saves them beside the logs, with a flame graph and with all stacks as text. */
    public void stop(long pid, String title) throws IOException, InterruptedException {
        Path name = workbench.logs().resolve(title.replaceAll("[^A-Za-z0-9]+", "-"));
        command(pid, "stop,flamegraph,threads,file=" + name + ".html");
        command(pid, "dump,collapsed,threads,file=" + name + ".collapsed");
        command(pid, "dump,flat=30,file=" + name + ".txt");
        System.out.println("== " + title + ": " + name + ".html\n" + Files.readString(Path.of(name + ".txt")));
    }

    private void command(long pid, String command) throws IOException, InterruptedException {
        workbench.run(
                BenchEnvironment.jdk("jcmd"),
                Long.toString(pid),
                "JVMTI.agent_load",
                library.toString(),
                '"' + command + '"');
    }
}
