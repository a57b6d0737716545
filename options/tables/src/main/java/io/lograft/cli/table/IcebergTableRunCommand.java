package io.lograft.cli.table;

import io.lograft.cli.CliContext;
import io.lograft.cli.DurationConverter;
import io.lograft.cli.StartTimeoutOption;
import io.lograft.cli.schema.CliSchemaRegistryLocator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code table run}: runs a worker that writes the committed records of topics to Iceberg tables, exactly once. */
@Command(
        name = "run",
        description = {
            "Write each committed record of topics to an Iceberg table, exactly once.",
            "It begins at the first record, and takes the columns from the schema registry. Workers with the same"
                    + " destination share the topics."
        },
        footer = {
            "",
            "Examples:",
            "  lograft table run --topic orders --to lake --until-end",
            "  lograft table run --topic shop.public.customers --to lake --upsert",
            "  lograft table run --topic orders --to s3://lake/shop --s3-region eu-west-1",
            "  lograft table run --topic orders --to azure://acme/lake/shop --azure-credentials web-identity"
        })
final class IcebergTableRunCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @ParentCommand
    private IcebergTableCommand parent;

    @Option(
            names = "--topic",
            arity = "1..*",
            split = ",",
            paramLabel = "TOPIC",
            description = "The topics. Each gets a table.")
    private List<String> topics = List.of();

    @Option(
            names = "--topic-pattern",
            paramLabel = "REGEX",
            description = "All topics whose whole name matches, also those that are created later.")
    private Pattern topicPattern;

    @Option(
            names = "--table",
            paramLabel = "TEMPLATE",
            description = "The name of a topic's table. {topic} is the topic's name, {sql_topic} is that in lower case"
                    + " with _ for . and -, and {1} to {9} are the pattern's groups. Default: {topic}.")
    private String table = TopicNameTemplate.TOPIC.text();

    @Option(
            names = "--upsert",
            description = "Keep one row for each key, which a tombstone deletes. With Debezium's changes, the table has"
                    + " the columns and the present rows of its source.")
    private boolean isUpsert;

    @Option(
            names = "--partition-by",
            paramLabel = "FIELDS",
            description = "The partitioning of new files, such as 'month(_timestamp), region, bucket(16, id)', or none."
                    + " Default: the table's own, which at first is day(_timestamp), or none with --upsert.")
    private String partitioning;

    @Option(
            names = "--table-property",
            paramLabel = "KEY=VALUE",
            description = "Set a property of the tables, such as format-version=3. Repeat it for several.")
    private Map<String, String> tableProperties = new HashMap<>();

    @Option(
            names = "--to",
            paramLabel = "DIR|URL",
            description =
                    "A directory, s3://BUCKET/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX. The table T is at URL/T."
                            + " Leave it out to let a catalog choose.")
    private String to;

    @Option(names = "--catalog", paramLabel = "URL", description = "An Iceberg REST catalog. Default: none.")
    private String catalog;

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            description = "The tables' namespace in the catalog. Default: lograft.")
    private String namespace;

    @Option(
            names = "--catalog-config",
            paramLabel = "FILE",
            description =
                    "Iceberg's properties for the catalog, such as warehouse, token, credential or rest.auth.type=sigv4.")
    private Path catalogConfig;

    @Option(
            names = "--catalog-credentials",
            paramLabel = "SOURCE",
            description = "The only source of the keys for SigV4. Default: --s3-credentials, or environment if that is"
                    + " catalog.")
    private String catalogCredentials;

    @Option(names = "--until-end", description = "End when the tables have all records that are committed now.")
    private boolean isUntilEnd;

    @Option(
            names = "--commit-interval",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "How often new records are committed to a table. Default: 1m.")
    private Duration commitInterval = Duration.ofMinutes(1);

    @Option(
            names = "--upkeep-interval",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "How often small files are merged and snapshots expire. 0 leaves that to the catalog."
                    + " Default: 1h.")
    private Duration upkeepInterval = Duration.ofHours(1);

    @Option(
            names = "--subject",
            paramLabel = "SUBJECT",
            description = "Decode values that have no schema id by this subject. It may have"
                    + " the placeholders of --table.")
    private String subject;

    @Mixin
    private IcebergDecodingOptions decoding;

    @Option(
            names = "--accept-gap",
            description =
                    "Continue if the topic has lost records or tombstones that a table lacks, and note that in the table.")
    private boolean acceptsGaps;

    @Option(
            names = "--unconfirmed",
            paramLabel = "keep|delete",
            description = "With --upsert and --until-end, decide on the rows that may differ from the source. Keep them"
                    + " if they are right, or delete those that a whole snapshot has not replaced.")
    private IcebergExportParameters.UnconfirmedRows unconfirmedRows;

    @Option(
            names = "--adopt",
            arity = "0..1",
            fallbackValue = "auto",
            paramLabel = "auto|offsets|start",
            description = "Continue a table that was written from another cluster or topic: at its offsets, or at the"
                    + " topic's start. Without a value, a restored topic continues and a recreated one starts again.")
    private IcebergExportParameters.Adoption adoption;

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "The workers' consumer group. Default: lograft-table- and a hash of the destination.")
    private String group;

    @Mixin
    private IcebergStoreOptions stores;

    @Option(
            names = "--schema-registry",
            paramLabel = "URL",
            description = "Another schema registry, as for consume --decode.")
    private String registry;

    @Option(
            names = "--schema-registry-security",
            paramLabel = "DIR",
            description = "That registry's security directory.")
    private Path registrySecurity;

    @Mixin
    private StartTimeoutOption startTimeout;

    @Override
    public Integer call() throws InterruptedException, IOException {
        CliContext context = CliContext.of(spec);
        context.print(parent.worker().run(job(context.environment()), context));
        return 0;
    }

    private IcebergExportParameters job(Map<String, String> environment) {
        require(!topics.isEmpty() || topicPattern != null, "--topic or --topic-pattern is missing");
        require(
                to != null || catalog != null,
                "--to is missing; name a directory, s3://BUCKET/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX");
        require(
                catalog != null || (namespace == null && catalogConfig == null),
                "--namespace and --catalog-config need --catalog");
        require(
                unconfirmedRows == null || (isUpsert && isUntilEnd),
                "--unconfirmed is a decision for one run, so it needs --upsert and --until-end");
        require(commitInterval.isPositive(), "--commit-interval must be more than 0");
        require(
                tableProperties.keySet().stream().noneMatch(key -> key.startsWith("lograft.")),
                "--table-property cannot set a property that begins with lograft., because the worker keeps those");
        Optional<Pattern> pattern = Optional.ofNullable(topicPattern);
        require(topicPattern == null || !topicPattern.pattern().isEmpty(), "--topic-pattern is empty");
        TopicNameTemplate tableName = new TopicNameTemplate(table);
        require(
                tableName.literalPart().matches("[\\w.-]*"),
                "--table may have letters, digits, '.', '_', '-', {topic}, {sql_topic} and {1} to {9}");
        tableName.requireGroupsIn(pattern);
        Optional<TopicNameTemplate> subjectName = Optional.ofNullable(subject).map(TopicNameTemplate::new);
        subjectName.ifPresent(template -> template.requireGroupsIn(pattern));
        IcebergTableDestination destination =
                IcebergTableDestination.of(to, catalog, Objects.requireNonNullElse(namespace, "lograft"));
        stores.requireFitting(destination);
        IcebergTableKind kind = isUpsert ? IcebergTableKind.UPSERT : IcebergTableKind.APPEND;
        return new IcebergExportParameters(
                topics.stream().distinct().toList(),
                pattern,
                destination,
                tableName,
                kind,
                Optional.ofNullable(partitioning).map(TablePartitionField::parseAll),
                Map.copyOf(tableProperties),
                Optional.ofNullable(catalogConfig),
                Optional.ofNullable(catalogCredentials),
                stores.s3(environment),
                stores.azure(),
                Objects.requireNonNullElseGet(group, () -> destination.defaultGroup(tableName)),
                new CliSchemaRegistryLocator(Optional.ofNullable(registry), Optional.ofNullable(registrySecurity)),
                subjectName,
                decoding.parameters(spec, subject, kind),
                commitInterval,
                upkeepInterval,
                Optional.ofNullable(adoption),
                acceptsGaps,
                Optional.ofNullable(unconfirmedRows),
                isUntilEnd,
                startTimeout.orElse(isUntilEnd ? StartTimeoutOption.OF_JOB : StartTimeoutOption.UNLIMITED));
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }
}
