package io.lograft.it.applications;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.ExactlyOnceStage;
import io.lograft.client.Lograft;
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

    private final Lograft cluster;
    private final Producer producer;
    private final String name;

    private SdkApplicationMain(Lograft cluster, String name) {
        this.cluster = cluster;
        this.producer = cluster.producer();
        this.name = name;
    }

    public static void main(String[] arguments) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        try (Lograft cluster = Lograft.connect(System.getenv("LOGRAFT_BOOTSTRAP"))) {
            SdkApplicationMain application = new SdkApplicationMain(cluster, arguments[2]);
            if (Client.valueOf(arguments[0]) == Client.SDK_POLL_LOOP) {
                application.pollLoop(ended);
            } else {
                application.run(Role.valueOf(arguments[1]), arguments[3]);
            }
        } finally {
            ended.complete(null);
        }
    }

    private void run(Role role, String instance) {
        switch (role) {
            case GROUP -> {
                onExit(cluster::close);
                cluster.consumer(name, options().build()).subscribe(name).process(this::handleAndWrite);
            }
            case QUEUE -> {
                onExit(cluster::close);
                cluster.queue(name).subscribe(name).process(8, delivery -> handleAndWrite(delivery.record()));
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

    private void pollLoop(CompletableFuture<Void> ended) {
        AtomicBoolean isRunning = new AtomicBoolean(true);
        onExit(() -> {
            isRunning.set(false);
            ended.join();
        });
        try (Consumer consumer = cluster.consumer(name, options().build()).subscribe(name)) {
            while (isRunning.get()) {
                for (ConsumerRecord record : consumer.poll(Duration.ofSeconds(1))) {
                    handleAndWrite(record);
                }
            }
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
                .sessionTimeout(ScaledTime.ofLiveness(SESSION_TIMEOUT));
    }

    private void handleAndWrite(ConsumerRecord record) {
        Job job = work(record);
        resultsOf(job).forEach(result -> producer.send(result).join());
        System.out.println("done " + job.id());
    }

    private List<ProducerRecord> handle(ConsumerRecord record) {
        Job job = work(record);
        System.out.println("done " + job.id());
        return resultsOf(job);
    }

    private List<ProducerRecord> resultsOf(Job job) {
        return job.results().stream()
                .map(result -> ProducerRecord.of(name + "-out", result))
                .toList();
    }

    private static Job work(ConsumerRecord record) {
        Job job = Job.parse(record.valueText());
        System.out.println("began " + job.id());
        if (job.fault() == Job.Fault.THROW && isFirstAttempt(job)) {
            throw new IllegalStateException("the database is down");
        }
        if (job.fault() == Job.Fault.HANG && isFirstAttempt(job)) {
            Eventually.holds(Duration.ofHours(1), "the handler is released", new File("released")::exists);
        }
        if (job.workMs() > 0) {
            new CompletableFuture<Void>()
                    .completeOnTimeout(null, job.workMs(), TimeUnit.MILLISECONDS)
                    .join();
        }
        return job;
    }

    private static boolean isFirstAttempt(Job job) {
        try {
            return new File("fault-" + job.id()).createNewFile();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
