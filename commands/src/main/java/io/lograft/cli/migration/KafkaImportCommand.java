package io.lograft.cli.migration;

import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ProgressPrinter;
import io.lograft.cli.SupportedVersionCheck;
import io.lograft.cli.WaitNotice;
import io.lograft.cli.migration.files.KafkaConsumerOffsetsReader;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.TopicDescription;
import io.lograft.client.TopicListing;
import io.lograft.model.Amount;
import io.lograft.model.FutureErrors;
import io.lograft.model.InternalTopic;
import io.lograft.model.ProbeTopicNames;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code kafka import}: imports topics, records and committed offsets from the log directories of a stopped Kafka
 * cluster. A rerun continues an interrupted import.
 */
@Command(
        name = "import",
        description = {
            "Import topics, records and committed offsets from the log directories of a stopped Kafka.",
            "If it is interrupted, run it again: it continues where it stopped."
        },
        footer = {"", "Example:", "  lograft kafka import /var/lib/kafka"})
final class KafkaImportCommand implements Callable<Integer> {
    private static final int THREADS = 4;

    /** A cluster refuses to create this topic for a user, so it is imported only if {@code --topic} names it. */
    private static final String SCHEMAS = InternalTopic.SCHEMAS.topicName();

    @Parameters(
            paramLabel = "DIR",
            arity = "1..*",
            description = "The log.dirs of Kafka's server.properties, of all brokers.")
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
                    "Import the rest if files are damaged or missing, transactions are open, or a journal is lost. Default: report them, and import nothing.")
    private boolean isIncomplete;

    @Option(
            names = "--allow-deletion",
            description = "Import records that retention will delete soon afterwards. Default: refuse them, unless"
                    + " --config gives that retention.")
    private boolean isDeletionAllowed;

    @Option(names = "--dry-run", description = "Show what would be imported, and change nothing.")
    private boolean isDryRun;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        CliContext context = CliContext.of(spec);
        try (KafkaImportSource source = open(context);
                Lograft cluster = context.connect()) {
            KafkaImportReport report = new KafkaImportReport(context);
            List<TopicImporter> topics = importers(cluster, chosen(source));
            source.notes().forEach(report::note);
            source.gaps().stream()
                    .filter(gap -> gap.topic().isEmpty() || isChosen(gap.topic()))
                    .forEach(gap -> report.gap(gap.text()));
            topics.forEach(topic -> topic.reportMissingPartitions(report));
            if (!report.isComplete() && !isIncomplete && !isDryRun) {
                throw new CliFailure(
                        "STORAGE_ERROR",
                        "this Kafka is not complete, see above; nothing was written. Give the log directories of all its"
                                + " brokers; let one that crashed start and stop once; end open transactions; or import the rest with"
                                + " --incomplete");
            }
            if (!isDryRun) {
                var unused = SupportedVersionCheck.describe(cluster.admin());
            }
            Map<String, String> defaults = retentionDefaults(cluster, report);
            forEachTopic(context, "comparing with this cluster", topics, topic -> topic.compare(defaults));
            noteSettings(source, topics, report);
            List<String> losses = checkRetention(topics, defaults, report);
            if (isDryRun) {
                report.plan(topics, groups(source, topics));
            }
            if (!losses.isEmpty() && !isDeletionAllowed) {
                throw new CliFailure(
                        "INVALID_CONFIG",
                        "retention would delete imported records of " + Amount.of(losses.size(), "topic")
                                + ", see above; nothing was written. Keep them with --config, such as --config"
                                + " retention.ms=-1, or accept that with --allow-deletion");
            }
            if (isDryRun) {
                return 0;
            }
            forEachTopic(context, "creating", topics, topic -> topic.create(replicationFactor));
            write(cluster, topics, report);
            GroupOffsetImporter groups = new GroupOffsetImporter(cluster);
            try (var _ = WaitNotice.of(context.err(), "importing the offsets of the groups")) {
                groups(source, topics).forEach((group, offsets) -> report.group(groups.run(group, offsets)));
            }
            report.print();
            return report.isComplete() ? 0 : 1;
        }
    }

    private KafkaImportSource open(CliContext context) throws IOException {
        try (var _ = WaitNotice.of(context.err(), "reading the log directories")) {
            return KafkaImportSource.open(directories);
        }
    }

    private interface TopicStep {
        void run(TopicImporter topic) throws IOException, InterruptedException;
    }

    private static void forEachTopic(CliContext context, String activity, List<TopicImporter> topics, TopicStep step)
            throws IOException, InterruptedException {
        AtomicInteger done = new AtomicInteger();
        try (var _ =
                WaitNotice.of(context.err(), activity, () -> done.get() + " of " + Amount.of(topics.size(), "topic"))) {
            for (TopicImporter topic : topics) {
                step.run(topic);
                done.incrementAndGet();
            }
        }
    }

    private static Map<String, String> retentionDefaults(Lograft cluster, KafkaImportReport report) {
        int broker = cluster.admin().describeCluster().answeredBy();
        try {
            return ImportedTopicRetention.defaults(cluster.admin().operations().brokerSettings(broker));
        } catch (LograftException e) {
            if (e.code().isRetriable()) {
                throw e;
            }
            report.note("this cluster's default retention is assumed to be 7 days: " + e.getMessage());
            return ImportedTopicRetention.STANDARD;
        }
    }

    private void noteSettings(KafkaImportSource source, List<TopicImporter> topics, KafkaImportReport report) {
        excluded.stream()
                .filter(name -> !source.topics().containsKey(name))
                .forEach(name -> report.note("--exclude " + name + " names no topic in these directories"));
        if (source.topics().containsKey(SCHEMAS) && !isChosen(SCHEMAS)) {
            report.note(
                    SCHEMAS + " is not imported. If it is the schema registry of a Lograft, run: lograft schema import"
                            + " --from-logs DIR");
        }
        source.topics().keySet().stream()
                .filter(name -> only.isEmpty() && ProbeTopicNames.matches(name))
                .forEach(name -> report.note(name + " is not imported, because it has the name of a temporary topic of"
                        + " \"cluster health --probe\". If it is yours, name it with --topic"));
        topics.forEach(topic -> topic.notes().forEach(report::note));
        topics.stream()
                .flatMap(topic -> topic.source().partitions().values().stream())
                .flatMap(partition -> partition.lateStartWarning().stream())
                .forEach(report::note);
        if (!source.hasSettings()) {
            report.note("the settings of the topics are in none of the directories (a Kafka with ZooKeeper keeps them"
                    + " there, others in __cluster_metadata-0); they have the defaults of this cluster"
                    + (configs.isEmpty() ? "" : " and those given"));
        }
    }

    /** Reports the retention of each topic, and returns the losses that no option has asked for. */
    private static List<String> checkRetention(
            List<TopicImporter> topics, Map<String, String> defaults, KafkaImportReport report) throws IOException {
        List<String> losses = new ArrayList<>();
        for (TopicImporter topic : topics) {
            ImportedTopicRetention retention = topic.retention(defaults);
            report.retention(topic.source().name(), retention);
            topic.unintendedLoss(retention, Instant.now()).ifPresent(losses::add);
        }
        losses.forEach(report::note);
        return losses;
    }

    private List<ImportSourceTopic> chosen(KafkaImportSource source) {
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
        boolean isOfUser = !topic.equals(SCHEMAS) && !ProbeTopicNames.matches(topic);
        return (only.isEmpty() ? isOfUser : only.contains(topic)) && !excluded.contains(topic);
    }

    private List<TopicImporter> importers(Lograft cluster, List<ImportSourceTopic> topics) {
        List<String> present =
                cluster.admin().listTopics().stream().map(TopicListing::name).toList();
        List<String> both = topics.stream()
                .map(ImportSourceTopic::name)
                .filter(present::contains)
                .toList();
        Map<String, TopicDescription> described = new HashMap<>();
        if (!both.isEmpty()) {
            cluster.admin().describeTopics(both).forEach(topic -> described.put(topic.name(), topic));
        }
        return topics.stream()
                .map(topic -> new TopicImporter(cluster, topic, described.get(topic.name()), configs))
                .toList();
    }

    /** Imports the partitions in parallel. A topic gets its final settings once its last partition is done. */
    private void write(Lograft cluster, List<TopicImporter> topics, KafkaImportReport report)
            throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        CompletionService<PartitionImporter.Result> done = new ExecutorCompletionService<>(threads);
        Map<String, TopicImporter> byName = new HashMap<>();
        LongAdder records = new LongAdder();
        long total = 0;
        int running = 0;
        for (TopicImporter topic : topics) {
            ImportSourceTopic source = topic.source();
            byName.put(source.name(), topic);
            for (Map.Entry<Integer, ImportSourcePartition> partition :
                    source.partitions().entrySet()) {
                TopicPartition name = new TopicPartition(source.name(), partition.getKey());
                PartitionImporter part = new PartitionImporter(
                        cluster, name, partition.getValue(), !topic.hasOlderRecords(partition.getKey()), records);
                long from = topic.end(partition.getKey());
                done.submit(() -> part.run(from, isIncomplete));
                total += partition.getValue().best().recordCount();
                running++;
            }
        }
        try (ProgressPrinter progress = ProgressPrinter.ofRecords("import", total, report.err())) {
            while (running > 0) {
                Future<PartitionImporter.Result> next = done.poll(200, TimeUnit.MILLISECONDS);
                if (progress.isDue(System.nanoTime())) {
                    progress.showRecords(records.sum(), System.nanoTime());
                }
                if (next != null) {
                    running--;
                    PartitionImporter.Result result = result(next);
                    report.partition(result);
                    TopicImporter topic = byName.get(result.partition().topic());
                    if (result.failure().isEmpty() && topic.completePartition()) {
                        topic.finish();
                        topic.reportSettings(report);
                    }
                }
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static PartitionImporter.Result result(Future<PartitionImporter.Result> done) throws InterruptedException {
        try {
            return done.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(
                    "the import of a partition failed: " + FutureErrors.unwrap(e), FutureErrors.unwrap(e));
        }
    }

    /** The committed offsets in these topics, by group. */
    private static Map<String, Map<TopicPartition, KafkaConsumerOffsetsReader.Commit>> groups(
            KafkaImportSource source, List<TopicImporter> topics) {
        Set<String> imported =
                topics.stream().map(topic -> topic.source().name()).collect(Collectors.toSet());
        Map<String, Map<TopicPartition, KafkaConsumerOffsetsReader.Commit>> groups = new TreeMap<>();
        source.groups().forEach((group, all) -> {
            Map<TopicPartition, KafkaConsumerOffsetsReader.Commit> offsets = new TreeMap<>(all);
            offsets.keySet().removeIf(partition -> !imported.contains(partition.topic()));
            if (!offsets.isEmpty()) {
                groups.put(group, offsets);
            }
        });
        return groups;
    }
}
