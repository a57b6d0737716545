package io.lograft.it.clients;

import io.lograft.it.fixtures.MissingProgram;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The log shipper syslog-ng, as {@code it-tests/needs.sh} unpacks it. It follows one file, and posts its lines. */
final class SyslogNg implements AutoCloseable {
    private static final Path HOME = Shell.ROOT.resolve("target/syslog-ng");

    private final Path directory;
    private final Process process;

    /** Starts with the manual's destination, with these addresses and this topic instead of its own. */
    SyslogNg(Path directory, List<String> brokerUrls, String topic, List<String> backlog) throws IOException {
        Path program = HOME.resolve("usr/sbin/syslog-ng");
        if (!Files.isExecutable(program)) {
            new MissingProgram("the test with a log shipper", "bin/test clients unpacks Debian's syslog-ng").skipTest();
        }
        this.directory = directory;
        Path config = Files.writeString(directory.resolve("syslog-ng.conf"), """
                @version: 3.38
                %s
                log {
                  source { file("%s" flags(no-parse) follow-freq(0.1) log-iw-size(1000)); };
                  destination(d_lograft);
                  flags(flow-control);
                };
                """.formatted(
                manualsConfiguration(brokerUrls, topic), Files.write(directory.resolve("application.log"), backlog)));
        ProcessBuilder builder = new ProcessBuilder(
                        program.toString(),
                        "--foreground",
                        "--stderr",
                        "--no-caps",
                        "--module-path=" + foldersWith("libhttp.so"),
                        "--cfgfile=" + config,
                        "--persist-file=" + directory.resolve("persist"),
                        "--pidfile=" + directory.resolve("pid"),
                        "--control=" + directory.resolve("control"))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("syslog-ng.out").toFile());
        builder.environment().put("LD_LIBRARY_PATH", foldersWith(".so"));
        builder.environment().put("no_proxy", "*");
        process = builder.start();
    }

    private static String manualsConfiguration(List<String> brokerUrls, String topic) throws IOException {
        String guide = Files.readString(Shell.ROOT.resolve("docs/clients/http.md"));
        int start = guide.indexOf("options { log-msg-size");
        return guide.substring(start, guide.indexOf("```", start))
                .replace("http://broker-1:8082", brokerUrls.get(0))
                .replace("http://broker-2:8082", brokerUrls.get(1))
                .replace("/topics/logs/", "/topics/" + topic + "/");
    }

    private static String foldersWith(String partOfName) throws IOException {
        try (Stream<Path> files = Files.walk(HOME.toRealPath())) {
            return files.filter(file -> file.getFileName().toString().contains(partOfName))
                    .map(file -> file.getParent().toString())
                    .distinct()
                    .collect(Collectors.joining(":"));
        }
    }

    void append(List<String> lines) throws IOException {
        Files.write(directory.resolve("application.log"), lines, StandardOpenOption.APPEND);
    }

    /** Also says what it has printed. */
    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        System.out.println(Files.readString(directory.resolve("syslog-ng.out")));
    }
}
