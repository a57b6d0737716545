package io.lograft.cli.quickstart;

import io.lograft.cli.Deadline;
import io.lograft.cli.ProgressPrinter;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.record.RecordHeader;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/**
 * The quickstart demo's consumer group of two. One member runs on a thread of this process. The other is a separate
 * {@code lograft consume --group} process, which is killed during the demo. Only one thread may call the methods.
 */
final class QuickstartConsumerGroup implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long CHECK_INTERVAL_MS = 5;
    private static final String MARK = QuickstartProducer.LINE_HEADER + "=";

    private final Lograft cluster;
    private final String topic;
    private final QuickstartRecordVerifier audit;
    private final QuickstartKeyExtractor keys;
    private final ProgressPrinter progress;
    private final ExecutorService threads;
    private volatile int localPartitionCount;
    private volatile boolean isEnding;
    private Process otherProcess;
    private Future<?> localMember;
    private Future<?> listening;

    QuickstartConsumerGroup(
            Lograft cluster,
            String topic,
            QuickstartRecordVerifier audit,
            QuickstartKeyExtractor keys,
            ProgressPrinter progress,
            ExecutorService threads) {
        this.cluster = cluster;
        this.topic = topic;
        this.audit = audit;
        this.keys = keys;
        this.progress = progress;
        this.threads = threads;
    }

    /** Starts both, and returns once they share the partitions. */
    void start(String bootstrap, int partitionCount) throws Exception {
        otherProcess = new ProcessBuilder(command(bootstrap))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        listening = threads.submit(this::listen);
        localMember = threads.submit(this::read);
        await(() -> localPartitionCount == partitionCount / 2, "the two members share the partitions");
    }

    private String group() {
        return topic + "-readers";
    }

    private List<String> command(String bootstrap) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.lograft.cli.Main"));
        command.addAll(List.of("--bootstrap", bootstrap, "consume", topic, "--group", group()));
        command.addAll(List.of("--from-beginning", "--format", "%h\\t%v"));
        return command;
    }

    private void read() {
        try (Consumer member = cluster.consumer(group())) {
            member.subscribe(topic);
            while (!isEnding) {
                for (ConsumerRecord record : member.poll(POLL)) {
                    take(
                            number(record),
                            Optional.ofNullable(record.key()).map(QuickstartConsumerGroup::text),
                            text(record.value()),
                            false);
                }
                localPartitionCount = member.assignment().size();
            }
            var unused = member.commitAsync(); // Confirms the last poll, which closing does not.
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, QuickstartProducer.CHARSET);
    }

    private static int number(ConsumerRecord record) {
        for (RecordHeader header : record.headers()) {
            if (header.key().equals(QuickstartProducer.LINE_HEADER)) {
                return Integer.parseInt(new String(header.value(), StandardCharsets.US_ASCII));
            }
        }
        return -1;
    }

    /** Reads the output of the process, whole lines only: the last one may be cut short when it is killed. */
    private Void listen() throws IOException {
        try (InputStream printed = new BufferedInputStream(otherProcess.getInputStream())) {
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            for (int next = printed.read(); next >= 0; next = printed.read()) {
                if (next == '\n') {
                    takePrinted(line.toString(QuickstartProducer.CHARSET));
                    line.reset();
                } else {
                    line.write(next);
                }
            }
        }
        return null;
    }

    private void takePrinted(String line) {
        int tab = line.indexOf('\t');
        int number = line.startsWith(MARK) && tab > 0 ? Integer.parseInt(line.substring(MARK.length(), tab)) : -1;
        String value = line.substring(tab + 1);
        take(number, keys.keyOf(value), value, true);
    }

    private void take(int number, Optional<String> key, String line, boolean isFromKilledMember) {
        boolean isNew;
        synchronized (audit) {
            int missing = audit.missingCount();
            audit.read(number, key, line, isFromKilledMember);
            isNew = audit.missingCount() < missing;
        }
        if (isNew) {
            progress.step();
        }
    }

    /** Kills the other member; returns how many milliseconds later this one had all partitions. */
    long killOther(int partitionCount) throws Exception {
        // A short file may be in partitions of one member alone.
        await(() -> hasOtherMemberRead() || missing() == 0, "the member that is to be killed has read something");
        long startNs = System.nanoTime();
        // Kill through the handle, because Process.destroyForcibly would close the output and lose unread lines.
        otherProcess.toHandle().destroyForcibly();
        otherProcess.waitFor();
        listening.get();
        await(() -> localPartitionCount == partitionCount, "the other member has taken over");
        return (System.nanoTime() - startNs) / 1_000_000;
    }

    private boolean hasOtherMemberRead() {
        synchronized (audit) {
            return audit.hasOtherMemberRead();
        }
    }

    /** Waits until every line was read; returns how many were not, in the end. */
    int finish() throws Exception {
        int missing = new Deadline(TIMEOUT).until(() -> missing() == 0, CHECK_INTERVAL_MS) ? 0 : missing();
        isEnding = true;
        localMember.get();
        return missing;
    }

    private int missing() {
        synchronized (audit) {
            return audit.missingCount();
        }
    }

    private void await(BooleanSupplier condition, String what) throws Exception {
        Deadline deadline = new Deadline(TIMEOUT);
        while (!condition.getAsBoolean()) {
            if (localMember.isDone()) {
                localMember.get();
            }
            if (!deadline.sleep(CHECK_INTERVAL_MS)) {
                throw new IllegalStateException("not within " + TIMEOUT.toSeconds() + " s: " + what);
            }
        }
    }

    @Override
    public void close() {
        isEnding = true;
        if (otherProcess != null) {
            otherProcess.destroyForcibly();
        }
    }
}
