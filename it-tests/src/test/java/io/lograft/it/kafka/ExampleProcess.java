package io.lograft.it.kafka;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A running example with what it has printed. Its topic has the client's name, and so has its group, with "-readers". */
record ExampleProcess(Process process, Path output, Path errorOutput) implements AutoCloseable {

    /** Where a record is in the topic. */
    record Place(int partition, long offset) {}

    /** {@code files}: the path of the files for its output, without their endings. */
    static ExampleProcess start(ExampleClient client, int count, String kafkaAddress, Path files) throws IOException {
        List<String> command = new ArrayList<>(client.command());
        command.addAll(List.of(kafkaAddress, client.name(), Integer.toString(count), client.name() + "-readers"));
        return start(command, files);
    }

    static ExampleProcess start(List<String> command, Path files) throws IOException {
        Path output = Path.of(files + ".out");
        Path errorOutput = Path.of(files + ".err");
        Process process = new ProcessBuilder(command)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(output.toFile())
                .redirectError(errorOutput.toFile())
                .start();
        return new ExampleProcess(process, output, errorOutput);
    }

    /** The values of the records that it has read. */
    Map<Place, String> read() {
        Map<Place, String> read = new HashMap<>();
        for (String line : lines("read ")) {
            String[] fields = line.split(" ", 3);
            read.put(new Place(Integer.parseInt(fields[0]), Long.parseLong(fields[1])), fields[2]);
        }
        return read;
    }

    /** The rest of those whole lines that begin so. */
    List<String> lines(String start) {
        String all = text(output);
        return all.substring(0, all.lastIndexOf('\n') + 1)
                .lines()
                .filter(line -> line.startsWith(start))
                .map(line -> line.substring(start.length()))
                .toList();
    }

    String errors() {
        String all = text(errorOutput);
        return all.substring(Math.max(0, all.length() - 4_000));
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
