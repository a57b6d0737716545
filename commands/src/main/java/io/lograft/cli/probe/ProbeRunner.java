package io.lograft.cli.probe;

import io.lograft.cli.Deadline;
import io.lograft.client.Admin;
import io.lograft.client.ClusterProbe;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.model.ProbeTopicNames;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Runs a probe in two rounds. The first tries all cells of the matrix at once, so that their timeouts overlap, with a record of many
 * packets. The second measures the cells that work with a small record, when their connections are open and their classes are loaded.
 */
final class ProbeRunner {
    static final int THREADS_MAX = 128;

    /** A client that retries for this long is served, for example while the new replicas are being opened. */
    private static final Duration RETRY_TIME = Duration.ofSeconds(5);

    /** Cells that are measured at the same time delay each other, so a small matrix is measured cell by cell. */
    private static final int MEASURED_CELLS_PER_THREAD = 200;

    private static final int LARGE_BYTES = 64 << 10;

    /** A cluster may refuse the large record on purpose, but not this one. It still takes more than one packet. */
    private static final int ORDINARY_BYTES = 2 << 10;

    private static final int SMALL_BYTES = 36;

    private record Trial(ProbeRouteFinder.Found row, int partition, int leaderId) {}

    private ProbeRunner() {}

    /** Throws {@link LograftException} if this user may not probe, which says nothing about health. */
    static ProbeReport run(Admin admin, ProbeRouteFinder.Settings settings) throws InterruptedException, IOException {
        ProbeReport report = new ProbeReport(List.of(), List.of(), List.of(), Optional.empty(), List.of());
        try (ClusterProbe probe = admin.openProbe();
                ProbeRouteFinder routes = new ProbeRouteFinder(probe, settings)) {
            List<ProbeReport.Row> rows = measure(routes.find(), probe.leaders());
            report = new ProbeReport(
                    probe.leaders(), rows, askServices(admin, routes, settings), Optional.empty(), routes.notes());
        } catch (LograftException failed) {
            if (failed.code().isDenial()) {
                throw new LograftException(
                        failed.failure()
                                .withAdvice("the probe needs the role operator, or describe on the cluster with write"
                                        + " and read on topic:" + ProbeTopicNames.PREFIX + "*"),
                        failed);
            }
            String stage = report.leaders().isEmpty() ? "it cannot start: " : "the call that held its topic failed: ";
            return new ProbeReport(
                    report.leaders(),
                    report.rows(),
                    report.services(),
                    Optional.of(stage + failed.getMessage()),
                    report.notes());
        }
        return report;
    }

    /** These requests only read, so they leave no group and no subject behind, and need no further rights. */
    private static List<ProbeReport.Service> askServices(
            Admin admin, ProbeRouteFinder routes, ProbeRouteFinder.Settings settings) throws InterruptedException {
        List<Supplier<ProbeReport.Service>> requests = new ArrayList<>();
        if (settings.listeners().contains(ProbeListener.GRPC)) {
            requests.add(() -> ask("the group coordinators", admin.groups()::list));
        }
        routes.registries()
                .forEach((brokerId, route) -> requests.add(() -> ask(
                        "the schema registry of broker " + brokerId + " at " + route.address(), route::listSubjects)));
        return inParallel(requests, THREADS_MAX);
    }

    static ProbeReport.Service ask(String name, Runnable request) {
        try {
            return retrying(() -> {
                request.run();
                return new ProbeReport.Service(name, Optional.empty());
            });
        } catch (LograftException failed) {
            return new ProbeReport.Service(name, Optional.of(failed.getMessage()));
        }
    }

    static List<ProbeReport.Row> measure(List<ProbeRouteFinder.Found> rows, List<Integer> leaders)
            throws InterruptedException {
        List<Trial> trials = rows.stream()
                .filter(row -> row.route().isPresent())
                .flatMap(row -> IntStream.range(0, leaders.size())
                        .mapToObj(partition -> new Trial(row, partition, leaders.get(partition))))
                // Kafka's protocol has no forwarding.
                .filter(trial -> trial.row().listener() != ProbeListener.KAFKA
                        || trial.leaderId() == trial.row().brokerId())
                .toList();
        List<ProbeReport.Cell> first = inParallel(
                trials.stream()
                        .<Supplier<ProbeReport.Cell>>map(trial -> () -> writeAndRead(trial, LARGE_BYTES))
                        .toList(),
                THREADS_MAX);
        List<ProbeReport.Cell> cells = inParallel(
                IntStream.range(0, trials.size())
                        .<Supplier<ProbeReport.Cell>>mapToObj(
                                at -> () -> first.get(at).error().isPresent()
                                        ? first.get(at)
                                        : writeAndRead(trials.get(at), SMALL_BYTES))
                        .toList(),
                Math.min(THREADS_MAX, 1 + trials.size() / MEASURED_CELLS_PER_THREAD));
        return rows.stream()
                .map(row -> new ProbeReport.Row(
                        row.listener().word(),
                        row.brokerId(),
                        row.address(),
                        row.error(),
                        IntStream.range(0, trials.size())
                                .filter(at -> trials.get(at).row().equals(row))
                                .mapToObj(cells::get)
                                .toList()))
                .toList();
    }

    private static ProbeReport.Cell writeAndRead(Trial trial, int sizeBytes) {
        ClusterProbe.Route route = trial.row().route().orElseThrow();
        byte[] value = randomText(sizeBytes);
        String step = "write";
        try {
            long startNs = System.nanoTime();
            long offset = retrying(() -> route.write(trial.partition(), value));
            long writtenNs = System.nanoTime();
            step = "read";
            byte[] read = retrying(() -> route.read(trial.partition(), offset));
            return Arrays.equals(read, value)
                    ? ProbeReport.Cell.served(trial.leaderId(), writtenNs - startNs, System.nanoTime() - writtenNs)
                    : ProbeReport.Cell.failed(
                            trial.leaderId(), "offset " + offset + " has another record than the one that was written");
        } catch (LograftException failed) {
            if (sizeBytes == LARGE_BYTES && failed.code() == ErrorCode.RECORD_TOO_LARGE) {
                return writeAndRead(trial, ORDINARY_BYTES);
            }
            return ProbeReport.Cell.failed(trial.leaderId(), "the " + step + " failed: " + failed.getMessage());
        }
    }

    /** Compression hardly shrinks it. */
    private static byte[] randomText(int sizeBytes) {
        byte[] random = new byte[sizeBytes];
        ThreadLocalRandom.current().nextBytes(random);
        return Arrays.copyOf(Base64.getUrlEncoder().encode(random), sizeBytes);
    }

    /** Repeats a request for a short time, as any client would. */
    static <T> T retrying(Deadline.Request<T> request) {
        try {
            return new Deadline(RETRY_TIME)
                    .retrying(request, failed -> failed.code().isRetriable());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new LograftException(ErrorCode.UNAVAILABLE, "the probe was interrupted", interrupted);
        }
    }

    /** Returns the results in the order of the tasks. */
    static <T> List<T> inParallel(List<Supplier<T>> tasks, int threadCount) throws InterruptedException {
        try (ExecutorService threads = Executors.newFixedThreadPool(
                threadCount, Thread.ofPlatform().daemon().name("probe-", 0).factory())) {
            List<T> results = new ArrayList<>();
            for (Future<T> done : threads.invokeAll(
                    tasks.stream().<Callable<T>>map(task -> task::get).toList())) {
                if (done.state() == Future.State.FAILED) {
                    throw new IllegalStateException(
                            "the probe has failed: " + done.exceptionNow(), done.exceptionNow());
                }
                results.add(done.resultNow());
            }
            return results;
        }
    }
}
