package io.lograft.table;

import io.lograft.broker.app.schema.external.SchemaRegistryHttpClient;
import io.lograft.broker.remote.config.CloudStoreSettingNames;
import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.broker.schema.ParsedSchemaFetcher;
import io.lograft.broker.text.TerminalEscaper;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.Deadline;
import io.lograft.cli.StartupRetry;
import io.lograft.cli.table.IcebergExportParameters;
import io.lograft.cli.table.IcebergTableDestination;
import io.lograft.client.Lograft;
import io.lograft.client.TopicListing;
import io.lograft.table.lake.CloudTableFileStore;
import io.lograft.table.lake.IcebergCatalogConfig;
import io.lograft.table.lake.IcebergRestCatalogClient;
import io.lograft.table.lake.IcebergTableCatalog;
import io.lograft.table.lake.LocalTableFileStore;
import io.lograft.table.lake.PathIcebergCatalog;
import io.lograft.table.lake.TableFileStore;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The options, clients, file store and memory budget of a table worker, the process that writes topics to Iceberg
 * tables. All tables of the process share them.
 *
 * @param firstTopics the topics that the options named or matched at the start
 * @param warnings prints a warning for the operator; any thread may call it
 */
record TableWorkerContext(
        IcebergExportParameters job,
        List<String> firstTopics,
        Lograft cluster,
        ParsedSchemaFetcher registry,
        TableFileStore store,
        IcebergCatalogConfig catalogConfig,
        TableWorkerMemoryBudget memory,
        TableWorkerStartPolicy start,
        Consumer<String> warnings)
        implements AutoCloseable {

    /** Creates the context, and throws if an option is invalid. */
    static TableWorkerContext of(IcebergExportParameters job, CliContext context, Lograft cluster)
            throws IOException, InterruptedException {
        TableFileStore store = storeOf(job);
        IcebergCatalogConfig catalogConfig = IcebergCatalogConfig.of(
                job.catalogConfig().isPresent()
                        ? propertiesIn(job.catalogConfig().get())
                        : Map.of(),
                job.catalogCredentials(),
                job.s3(),
                job.azure());
        StartupRetry startup = new StartupRetry(context, job.startTimeout());
        List<String> topics = startup.call(() -> topicsOf(job, context, cluster));
        // A topic that only matches the pattern stops alone, because anyone may have created it.
        job.requireOwnTables(job.topics());
        job.topics().forEach(job::subjectOf);
        return new TableWorkerContext(
                job,
                topics,
                cluster,
                startup.call(() -> job.registry().externalRegistry(context, cluster))
                        .map(SchemaRegistryHttpClient::of)
                        .map(ParsedSchemaFetcher::of)
                        .orElseGet(() ->
                                ParsedSchemaFetcher.builtIn(cluster.admin().schemas())),
                store,
                catalogConfig,
                new TableWorkerMemoryBudget(Runtime.getRuntime().maxMemory()),
                new TableWorkerStartPolicy(() -> new Deadline(job.startTimeout()), job.isUntilEnd()),
                line -> context.err().println("warning: " + TerminalEscaper.escapeLine(line)));
    }

    private static List<String> topicsOf(IcebergExportParameters job, CliContext context, Lograft cluster) {
        List<String> listed =
                cluster.admin().listTopics().stream().map(TopicListing::name).toList();
        job.topics().stream()
                .filter(topic -> !listed.contains(topic))
                .forEach(topic -> context.checkTopic(cluster, topic));
        List<String> topics = Stream.concat(
                        job.topics().stream(), listed.stream().filter(job::matchesPattern))
                .distinct()
                .toList();
        if (topics.isEmpty() && job.isUntilEnd()) {
            throw new CliFailure("UNKNOWN_TOPIC", "no topic matches --topic-pattern, which must match a whole name");
        }
        return topics;
    }

    private static TableFileStore storeOf(IcebergExportParameters job) {
        Optional<String> url = job.destination().url();
        if (url.isPresent() && url.get().startsWith(IcebergTableDestination.FILE)) {
            return new LocalTableFileStore();
        }
        CloudTableFileStore store =
                new CloudTableFileStore(settingsOf(job.s3(), "--s3-"), settingsOf(job.azure(), "--azure-"));
        url.flatMap(store::faultWith).ifPresent(fault -> {
            throw new CliFailure("INVALID_CONFIG", fault);
        });
        return store;
    }

    private static CloudStoreSettings settingsOf(IcebergExportParameters.StoreAccess access, String optionPrefix) {
        return CloudStoreSettings.pathStyle(access.endpoint(), access.region(), Optional.of(access.credentials()))
                .withNames(new CloudStoreSettingNames("--to", optionPrefix));
    }

    private static Map<String, String> propertiesIn(Path file) throws IOException {
        Properties properties = new Properties();
        try (Reader text = Files.newBufferedReader(file)) {
            properties.load(text);
        }
        return properties.stringPropertyNames().stream()
                .collect(Collectors.toMap(name -> name, properties::getProperty));
    }

    /** Returns how often tables are maintained. Zero leaves that to the catalog. */
    Duration maintenanceInterval() {
        return catalogConfig.maintainsTables() ? Duration.ZERO : job.maintenanceInterval();
    }

    /** Returns another topic that the options name or match now, and to which they give the same table. */
    Optional<String> otherTopicWithTableOf(String topic) {
        return cluster.admin().listTopics().stream()
                .map(TopicListing::name)
                .filter(other -> !other.equals(topic) && (job.topics().contains(other) || job.matchesPattern(other)))
                .filter(other -> job.tableOf(other).equals(job.tableOf(topic)))
                .min(Comparator.naturalOrder());
    }

    IcebergTableCatalog catalogOf(String topic) {
        IcebergTableDestination destination = job.destination();
        job.requireOwnTables(List.of(topic));
        String table = job.tableOf(topic);
        return destination.catalog().isPresent()
                ? new IcebergRestCatalogClient(store, destination, table, job.kind(), catalogConfig.properties())
                : new PathIcebergCatalog(store, destination.nameOf(table), job.kind());
    }

    @Override
    public void close() {
        store.close();
    }
}
