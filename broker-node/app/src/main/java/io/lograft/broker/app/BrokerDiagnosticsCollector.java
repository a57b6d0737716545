package io.lograft.broker.app;

import io.lograft.access.Resource;
import io.lograft.broker.app.logging.InMemoryLogAppender;
import io.lograft.broker.app.process.JvmDiagnostics;
import io.lograft.broker.monitoring.EventLog;
import io.lograft.broker.report.SecretRedactor;
import io.lograft.model.BrokerId;
import io.lograft.model.SettingValue;
import io.lograft.proto.v1.DiagnoseBrokerResponse;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Collects this broker's files for a debug bundle: process info, settings, events, metrics, threads and recent log
 * lines. On an unhealthy broker any of them may hang, most likely the metrics, so each has its own thread and timeout.
 * Secrets are redacted before they leave the broker. Thread-safe.
 */
final class BrokerDiagnosticsCollector {
    private static final long FILE_MS_MAX = 10_000;

    /** Keeps the whole response below the message size that clients accept. */
    private static final int FILE_LENGTH_MAX = 4 << 20;

    private final BrokerId self;
    private final Supplier<Map<String, SettingValue>> settings;
    private final EventLog eventLog;
    private final Supplier<String> metrics;
    private final Executor threads;

    /** The report in progress, or null. Concurrent callers share it, which limits threads and memory. */
    private CompletableFuture<DiagnoseBrokerResponse> inFlight;

    BrokerDiagnosticsCollector(
            BrokerId self,
            Supplier<Map<String, SettingValue>> settings,
            EventLog eventLog,
            Supplier<String> metrics,
            Executor threads) {
        this.self = self;
        this.settings = settings;
        this.eventLog = eventLog;
        this.metrics = metrics;
        this.threads = threads;
    }

    synchronized CompletableFuture<DiagnoseBrokerResponse> gather() {
        if (inFlight != null) {
            return inFlight;
        }
        CompletableFuture<DiagnoseBrokerResponse> report = gatherFiles();
        inFlight = report;
        return report.whenComplete((done, failure) -> clearInFlight());
    }

    private synchronized void clearInFlight() {
        inFlight = null;
    }

    private CompletableFuture<DiagnoseBrokerResponse> gatherFiles() {
        Map<String, SettingValue> inUse = settings.get();
        SecretRedactor secrets = new SecretRedactor(inUse.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, setting -> setting.getValue().text())));
        Map<String, Supplier<String>> files = Map.of(
                "process.txt",
                () -> "lograft " + BrokerNode.version() + "\n" + JvmDiagnostics.summary(),
                "settings.txt",
                () -> settingsText(inUse, secrets),
                "events.txt",
                this::events,
                "metrics.txt",
                metrics,
                "threads.txt",
                JvmDiagnostics::threads,
                "log.txt",
                InMemoryLogAppender.OF_PROCESS::text);
        CompletableFuture<DiagnoseBrokerResponse.Builder> all = CompletableFuture.completedFuture(
                DiagnoseBrokerResponse.newBuilder().setBrokerId(self.value()));
        for (Map.Entry<String, Supplier<String>> file : files.entrySet()) {
            CompletableFuture<DiagnoseBrokerResponse> part = CompletableFuture.supplyAsync(
                            () -> part(
                                    file.getKey(),
                                    secrets.redact(file.getValue().get())),
                            threads)
                    .orTimeout(FILE_MS_MAX, TimeUnit.MILLISECONDS)
                    .exceptionally(failure -> DiagnoseBrokerResponse.newBuilder()
                            .addFailures(file.getKey() + ": " + secrets.redact(reason(failure)))
                            .build());
            all = all.thenCombine(part, (sum, more) -> sum.mergeFrom(more));
        }
        return all.thenApply(DiagnoseBrokerResponse.Builder::build);
    }

    private static String reason(Throwable failure) {
        return failure instanceof TimeoutException
                ? "not ready within " + FILE_MS_MAX / 1_000 + " s"
                : failure.toString();
    }

    private static DiagnoseBrokerResponse part(String name, String text) {
        DiagnoseBrokerResponse.Builder part = DiagnoseBrokerResponse.newBuilder();
        if (text.length() <= FILE_LENGTH_MAX) {
            return part.putFiles(name, text).build();
        }
        return part.putFiles(name, text.substring(0, text.lastIndexOf('\n', FILE_LENGTH_MAX) + 1))
                .addFailures(name + ": only the first 4 MiB are included")
                .build();
    }

    private static String settingsText(Map<String, SettingValue> inUse, SecretRedactor secrets) {
        StringBuilder text = new StringBuilder();
        inUse.forEach((name, value) ->
                text.append(name + "=" + secrets.ofSetting(name, value.text()) + "  # " + value.origin() + "\n"));
        return text.toString();
    }

    /** The caller may see the cluster's settings, but perhaps not those of each topic. */
    private String events() {
        return eventLog.from(0, Resource.CLUSTER::equals).stream()
                .map(event -> Instant.ofEpochMilli(event.timeMs()) + "  " + event.text() + "\n")
                .collect(Collectors.joining());
    }
}
