package io.lograft.it.applications;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.ExactlyOnceStage;
import io.lograft.client.Lograft;
import io.lograft.client.OffsetReset;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.Eventually;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** An application of the suite, written with the SDK. Its arguments are CLIENT ROLE NAME INSTANCE. */
public final class SdkApplicationMain {
    /** The defaults that the SDK's options do not tell, because the broker or {@link Lograft#stage} has them. */
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration TRANSACTION_TIMEOUT = Duration.ofMinutes(1);

    /** The shutdown hook of the poll loop waits for this. */
    private static final CompletableFuture<Void> LOOP_END = new CompletableFuture<>();

    private final Lograft cluster;
    private final Producer producer;
    private final String name;
    private final Client client;

    private SdkApplicationMain(Lograft cluster, Client client, String name) {
        this.client = client;
        this.cluster = cluster;
        this.producer = cluster.producer();
        this.name = name;
    }

    public static void main(String[] arguments) {
        try (Lograft cluster = Lograft.connect(System.getenv("LOGRAFT_BOOTSTRAP"))) {
            SdkApplicationMain application =
                    new SdkApplicationMain(cluster, Client.valueOf(arguments[0]), arguments[2]);
            if (application.client == Client.SDK_POLL_LOOP) {
                application.pollLoop();
            } else {
                application.run(Role.valueOf(arguments[1]), arguments[3]);
            }
        } finally {
            LOOP_END.complete(null);
        }
    }

    private void run(Role role, String instance) {
        switch (role) {
            case GROUP -> {
                onExit(cluster::close);
                cluster.consumer(name, options().build())
                        .subscribe(name)
                        .process(record -> handleAndWrite(List.of(record)));
            }
            case BATCH -> {
                onExit(cluster::close);
                cluster.consumer(name, options().build()).subscribe(name).processBatches(500, this::handleAndWrite);
            }
            case QUEUE -> {
                onExit(cluster::close);
                cluster.queue(name).subscribe(name).process(8, delivery -> handleAndWrite(List.of(delivery.record())));
            }
            case STAGE -> {
                ExactlyOnceStage stage = new ExactlyOnceStage(
                        cluster.consumer(
                                name, options().autoCommit(Duration.ZERO).build()),
                        cluster.transactionalProducer(
                                instance, ScaledTime.of(TRANSACTION_TIMEOUT), ProducerOptions.defaults()));
                onExit(stage::close);
                stage.run(List.of(name), this::handle);
            }
        }
    }

    private void pollLoop() {
        AtomicBoolean isRunning = new AtomicBoolean(true);
        onExit(() -> {
            isRunning.set(false);
            LOOP_END.join();
        });
        try (Consumer consumer = cluster.consumer(name, options().build()).subscribe(name)) {
            while (isRunning.get()) {
                for (ConsumerRecord record : consumer.poll(Duration.ofSeconds(1))) {
                    handleAndWrite(List.of(record));
                }
            }
            consumer.commit();
        }
    }

    private static void onExit(Runnable action) {
        Runtime.getRuntime().addShutdownHook(new Thread(action));
    }

    private static ConsumerOptions.Builder options() {
        ConsumerOptions defaults = ConsumerOptions.defaults();
        return ConsumerOptions.builder()
                .autoCommit(ScaledTime.of(defaults.autoCommit()))
                .maxPollInterval(
                        defaults.maxPollInterval().dividedBy(Long.parseLong(System.getenv("POLL_INTERVAL_FACTOR"))))
                .rebalanceTimeout(ScaledTime.of(defaults.rebalanceTimeout()))
                .offsetReset(System.getenv("FROM_NOW_ON") == null ? defaults.offsetReset() : OffsetReset.FROM_NOW_ON)
                .sessionTimeout(ScaledTime.ofLiveness(SESSION_TIMEOUT));
    }

    private void handleAndWrite(List<ConsumerRecord> records) {
        List<Job> jobs =
                records.stream().map(record -> Job.parse(record.valueText())).toList();
        jobs.forEach(job -> work(job).forEach(this::send));
        jobs.forEach(job -> System.out.println("done " + job.id()));
    }

    private List<ProducerRecord> handle(ConsumerRecord record) {
        Job job = Job.parse(record.valueText());
        List<ProducerRecord> results = work(job);
        System.out.println("done " + job.id());
        return results;
    }

    private void send(ProducerRecord result) {
        var _ = producer.send(result);
    }

    /** Returns the results. */
    private List<ProducerRecord> work(Job job) {
        System.out.println("began " + job.id());
        switch (job.fault() != Job.Fault.NONE && isFirstAttempt(job) ? job.fault() : Job.Fault.NONE) {
            case NONE -> {}
            case THROW -> throw new IllegalStateException("the database is down");
            case HANG -> Eventually.holds(Duration.ofHours(1), "the handler is released", new File("released")::exists);
            case EXIT -> {
                LOOP_END.complete(null);
                System.exit(3);
            }
            case REFUSED -> {
                send(resultOf("x".repeat(Job.REFUSED_BYTES)));
                return List.of();
            }
            case INTERRUPT -> interruptSends();
        }
        if (job.workMs() > 0) {
            new CompletableFuture<Void>()
                    .completeOnTimeout(null, job.workMs(), TimeUnit.MILLISECONDS)
                    .join();
        }
        return job.results().stream().map(this::resultOf).toList();
    }

    private void interruptSends() {
        producer.send(resultOf(Job.INTERRUPTED)).cancel(true);
        Thread.currentThread().interrupt();
        producer.flush();
        if (!Thread.interrupted()) {
            throw new IllegalStateException("the interrupt was lost");
        }
    }

    private ProducerRecord resultOf(String value) {
        return ProducerRecord.of(name + "-out", value);
    }

    private static boolean isFirstAttempt(Job job) {
        try {
            return new File("fault-" + job.id()).createNewFile();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
