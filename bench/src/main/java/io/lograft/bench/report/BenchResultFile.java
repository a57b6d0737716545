package io.lograft.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * The tab-separated file of a benchmark run's raw samples. Each round is appended when it ends, so an interrupted run
 * keeps its results.
 */
public record BenchResultFile(Path path) {
    public void append(List<BenchSample> samples) throws IOException {
        Files.write(
                path,
                samples.stream().map(BenchSample::line).toList(),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    public List<BenchSample> read() throws IOException {
        return Files.readAllLines(path).stream().map(BenchSample::parse).toList();
    }
}
