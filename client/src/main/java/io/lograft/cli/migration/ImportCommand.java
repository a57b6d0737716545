package io.lograft.cli.migration;

import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.migration.files.GroupOffsetsLog;
import io.lograft.cli.perf.PerfProgress;
import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.TopicDescription;
import io.lograft.client.TopicListing;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kafka import}. */
@Command(
        name = "import",
        description = {
            "Take over topics, records and committed offsets from the log directories of a stopped Kafka.",
            "May be repeated: it goes on where it was interrupted."
        },
        footer = {"", "Example:", "  lograft kafka import /var/lib/kafka"})
final class ImportCommand implements Callable<Integer> {
    private static final int THREADS = 4;
    /** The metadata version from which every broker takes batches of other logs. */
    private static final int VERSION_MIN = 2;

    private static final long VERSION_WAIT_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long VERSION_POLL_MS = 100;

    @Parameters(
            paramLabel = "DIR",
            arity = "1..*",
            description = "What log.dirs of Kafka's server.properties names; of all brokers where there are several.")
    private List<Path> directories;

    @Option(names = "--topic", paramLabel = "NAME", description = "Only this topic; may be given more than once.")
    private List<String> only = List.of();

    @Option(names = "--exclude", paramLabel = "NAME", description = "Not this topic; may be given more than once.")
    private List<String> excluded = List.of();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "Setting of all these topics, instead of Kafka's; may be given more than once.")
    private Map<String, String> configs = Map.of();

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "N",
            defaultValue = "0",
            description = "Replicas of each partition. Default: as for any new topic here.")
    private int replicationFactor;

    @Option(
            names = "--incomplete",
            description =
                    "Take what there is where files are damaged or missing. Default: say what is, and take nothing.")
    private boolean isIncomplete;

    @Option(names = "--dry-run", description = "Show what there is to take, and change nothing.")
    private boolean isDryRun;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        CliContext context = CliContext.of(spec);
        try (KafkaSource source = KafkaSource.open(directories);
                Lograft cluster = context.connect()) {
            ImportReport report = new ImportReport(context);
            List<TopicImport> topics = chosen(source).stream()
                    .map(topic -> new TopicImport(cluster.admin(), topic))
                    .toList();
            source.notes().forEach(report::note);
            source.gaps().stream()
                    .filter(gap -> gap.topic().isEmpty() || isChosen(gap.topic()))
                    .forEach(gap -> report.gap(gap.text()));
            if (!report.isWhole() && !isIncomplete && !isDryRun) {
                throw new CliFailure(
                        "STORAGE_ERROR",
                        "this Kafka is not complete, see above; nothing was written. Give the log directories of all its"
                                + " brokers; let one that crashed start and stop once; or take what there is with"
                                + " --incomplete");
            }
            compare(cluster, topics);
            if (isDryRun) {
                report.plan(topics, source.groups());
                return 0;
            }
            awaitVersion(cluster);
            for (TopicImport topic : topics) {
                topic.create(replicationFactor);
            }
            write(cluster, topics, report);
            if (!source.hasSettings()) {
                report.note(
                        "the settings of the topics are in none of the directories (a Kafka with ZooKeeper keeps them"
                                + " there, others in __cluster_metadata-0); they have the defaults of this cluster"
                                + (configs.isEmpty() ? "" : " and those given"));
            }
            commit(cluster, source, topics, report);
            report.print();
            return report.isWhole() ? 0 : 1;
        }
    }

    /** A new cluster takes the latest version a moment after its start. */
    private static void awaitVersion(Lograft cluster) throws InterruptedException {
        long deadlineNs = System.nanoTime() + VERSION_WAIT_NS;
        while (cluster.admin().describeCluster().metadataVersion() < VERSION_MIN) {
            if (System.nanoTime() > deadlineNs) {
                throw new LograftException(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "the cluster's metadata version has no import: upgrade all brokers, then run lograft metadata"
                                + " upgrade. Nothing was written");
            }
            Thread.sleep(VERSION_POLL_MS);
        }
    }

    private List<SourceTopic> chosen(KafkaSource source) {
        for (String name : only) {
            if (!source.topics().containsKey(name)) {
                throw new CliFailure("UNKNOWN_TOPIC", "there is no topic " + name + " in these directories");
            }
        }
        return source.topics().values().stream()
                .filter(topic -> isChosen(topic.name()))
                .toList();
    }

    private boolean isChosen(String topic) {
        return (only.isEmpty() || only.contains(topic)) && !excluded.contains(topic);
    }

    /** Finds out how far all topics are, before anything is written. */
    private static void compare(Lograft cluster, List<TopicImport> topics) throws IOException {
        List<String> present =
                cluster.admin().listTopics().stream().map(TopicListing::name).toList();
        List<String> both = topics.stream()
                .map(topic -> topic.source().name())
                .filter(present::contains)
                .toList();
        Map<String, TopicDescription> described = new HashMap<>();
        if (!both.isEmpty()) {
            cluster.admin().describeTopics(both).forEach(topic -> described.put(topic.name(), topic));
        }
        try (Consumer consumer = cluster.consumer()) {
            TailCheck tails = new TailCheck(consumer);
            for (TopicImport topic : topics) {
                topic.compare(described.get(topic.source().name()), tails);
            }
        }
    }

    /** Partitions side by side; a topic gets its settings with its last one. */
    private void write(Lograft cluster, List<TopicImport> topics, ImportReport report) throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        CompletionService<PartitionImport.Result> done = new ExecutorCompletionService<>(threads);
        Map<String, TopicImport> byName = new HashMap<>();
        LongAdder records = new LongAdder();
        long total = 0;
        int running = 0;
        for (TopicImport topic : topics) {
            SourceTopic source = topic.source();
            byName.put(source.name(), topic);
            for (Map.Entry<Integer, PartitionSource> partition :
                    source.partitions().entrySet()) {
                TopicPartition name = new TopicPartition(source.name(), partition.getKey());
                PartitionImport part = new PartitionImport(cluster.admin(), name, partition.getValue(), records);
                long from = topic.end(partition.getKey());
                done.submit(() -> part.run(from, isIncomplete));
                total += partition.getValue().best().recordCount();
                running++;
            }
        }
        try (PerfProgress progress = new PerfProgress("import", total, report.err())) {
            while (running > 0) {
                Future<PartitionImport.Result> next = done.poll(200, TimeUnit.MILLISECONDS);
                if (progress.isDue(System.nanoTime())) {
                    progress.show(records.sum(), System.nanoTime());
                }
                if (next != null) {
                    running--;
                    PartitionImport.Result result = result(next);
                    report.partition(result);
                    TopicImport topic = byName.get(result.partition().topic());
                    if (result.failure().isEmpty() && topic.isLastDone()) {
                        topic.finish(configs);
                        report.finished(topic);
                    }
                }
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static PartitionImport.Result result(Future<PartitionImport.Result> done) throws InterruptedException {
        try {
            return done.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the import of a partition failed: " + e.getCause(), e.getCause());
        }
    }

    private static void commit(Lograft cluster, KafkaSource source, List<TopicImport> topics, ImportReport report) {
        List<String> imported =
                topics.stream().map(topic -> topic.source().name()).toList();
        GroupImport groups = new GroupImport(cluster);
        for (Map.Entry<String, Map<TopicPartition, GroupOffsetsLog.Commit>> group :
                source.groups().entrySet()) {
            Map<TopicPartition, GroupOffsetsLog.Commit> offsets = new TreeMap<>(group.getValue());
            offsets.keySet().removeIf(partition -> !imported.contains(partition.topic()));
            if (!offsets.isEmpty()) {
                report.group(groups.run(group.getKey(), offsets));
            }
        }
    }
}
