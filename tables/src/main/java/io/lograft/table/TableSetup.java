package io.lograft.table;

import io.lograft.broker.remote.store.S3Access;
import io.lograft.broker.remote.store.S3SettingNames;
import io.lograft.broker.schema.SchemaFinder;
import io.lograft.broker.text.TerminalText;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.table.TableDestination;
import io.lograft.cli.table.TableJob;
import io.lograft.client.Lograft;
import io.lograft.table.lake.BucketLake;
import io.lograft.table.lake.DiskLake;
import io.lograft.table.lake.LakeCatalog;
import io.lograft.table.lake.LakeStore;
import io.lograft.table.lake.PathCatalog;
import io.lograft.table.lake.RestCatalogClient;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The options, clients, file store and memory budget that all Iceberg tables of a worker share.
 *
 * @param warnings takes lines for the person who runs the worker, from any thread
 */
record TableSetup(
        TableJob job,
        Lograft cluster,
        SchemaFinder registry,
        LakeStore store,
        Map<String, String> catalogConfig,
        WorkerMemory memory,
        Consumer<String> warnings)
        implements AutoCloseable {

    /** Creates the context, and throws if an option is invalid. */
    static TableSetup of(TableJob job, CliContext context, Lograft cluster) throws IOException {
        LakeStore store = storeOf(job);
        Map<String, String> catalogConfig = job.catalogConfig().isPresent()
                ? catalogConfig(job.catalogConfig().get())
                : Map.of();
        job.topics().forEach(topic -> context.checkTopic(cluster, topic));
        return new TableSetup(
                job,
                cluster,
                job.registry()
                        .other(context, cluster)
                        .map(SchemaFinder::of)
                        .orElseGet(() -> SchemaFinder.builtIn(cluster.admin().schemas())),
                store,
                catalogConfig,
                new WorkerMemory(Runtime.getRuntime().maxMemory(), job.topics().size()),
                line -> context.err().println("warning: " + TerminalText.escapeLine(line)));
    }

    private static LakeStore storeOf(TableJob job) {
        Optional<String> url = job.destination().url();
        if (url.isPresent() && url.get().startsWith(TableDestination.FILE)) {
            return new DiskLake();
        }
        TableJob.Bucket bucket = job.bucket();
        S3Access access = new S3Access(bucket.endpoint(), bucket.region(), Optional.of(bucket.credentials()))
                .withNames(new S3SettingNames("--to", "--s3-"));
        url.flatMap(access::faultWith).ifPresent(fault -> {
            throw new CliFailure("INVALID_CONFIG", fault);
        });
        return new BucketLake(access);
    }

    private static Map<String, String> catalogConfig(Path file) throws IOException {
        Properties properties = new Properties();
        try (Reader text = Files.newBufferedReader(file)) {
            properties.load(text);
        }
        String signIn = Boolean.parseBoolean(properties.getProperty("rest.sigv4-enabled"))
                ? "sigv4"
                : properties.getProperty("rest.auth.type", "none").toLowerCase(Locale.ROOT);
        if (!signIn.matches("none|basic|oauth2")) {
            throw new CliFailure(
                    "INVALID_CONFIG",
                    file + " asks for " + signIn + ", but a worker signs in to a catalog only with basic or oauth2");
        }
        return properties.stringPropertyNames().stream()
                .collect(Collectors.toMap(name -> name, properties::getProperty));
    }

    LakeCatalog catalogOf(String topic) {
        TableDestination destination = job.destination();
        return destination.catalog().isPresent()
                ? new RestCatalogClient(store, destination, topic, catalogConfig)
                : new PathCatalog(store, destination.nameOf(topic));
    }

    @Override
    public void close() {
        store.close();
    }
}
