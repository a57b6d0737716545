package io.lograft.cli;

import io.lograft.cli.broker.LaterUploadFinder;
import io.lograft.cli.cluster.BrokerCommand;
import io.lograft.cli.cluster.ClusterCommand;
import io.lograft.cli.consume.ConsumeCommand;
import io.lograft.cli.consume.ConsumeDecodingOptions;
import io.lograft.cli.diagnostics.ClientConnectionsCommand;
import io.lograft.cli.diagnostics.DebugCommand;
import io.lograft.cli.group.GroupCommand;
import io.lograft.cli.kubernetes.KubernetesCommand;
import io.lograft.cli.local.LocalClusterCommand;
import io.lograft.cli.log.DumpedTypes;
import io.lograft.cli.log.LogCommand;
import io.lograft.cli.metadata.MetadataQuorumCommand;
import io.lograft.cli.migration.KafkaMigrationCommand;
import io.lograft.cli.perf.PerfCommand;
import io.lograft.cli.produce.ProduceCommand;
import io.lograft.cli.produce.ProduceEncodingOptions;
import io.lograft.cli.profile.ConnectionProfileCommand;
import io.lograft.cli.quickstart.QuickstartCommand;
import io.lograft.cli.security.SecurityCommand;
import io.lograft.cli.storage.PartitionCommand;
import io.lograft.cli.topic.TopicCommand;
import io.lograft.cli.transaction.TransactionCommand;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * What one command line offers: its top-level commands in the order of its help, and the hooks that options fill. It
 * has a factory for each command, so that only those that are needed get built. It is filled before a command runs.
 */
public final class CommandCatalog {
    /** The only command that needs all other commands to be built. */
    static final String COMPLETION = "completion";

    private final List<CliExtension> extensions;
    private final Map<String, Supplier<Object>> nouns = new LinkedHashMap<>();
    private final DumpedTypes dumpedTypes = new DumpedTypes();
    private final List<AddedPartitionsWarning> partitionWarnings = new ArrayList<>();
    private LaterUploadFinder laterUploads = LaterUploadFinder.MISSING;

    private CommandCatalog(List<CliExtension> extensions) {
        this.extensions = extensions;
        nouns.put("topic", TopicCommand::new);
        nouns.put("produce", () -> new ProduceCommand(new ProduceEncodingOptions.None()));
        nouns.put("consume", () -> new ConsumeCommand(new ConsumeDecodingOptions.None()));
        nouns.put("group", GroupCommand::new);
        nouns.put("client", ClientConnectionsCommand::new);
        nouns.put("transaction", TransactionCommand::new);
        nouns.put("partition", PartitionCommand::new);
        nouns.put("cluster", ClusterCommand::new);
        nouns.put("metadata", MetadataQuorumCommand::new);
        nouns.put("broker", BrokerCommand::new);
        nouns.put("security", SecurityCommand::new);
        nouns.put("profile", ConnectionProfileCommand::new);
        nouns.put("local", LocalClusterCommand::new);
        nouns.put("log", LogCommand::new);
        nouns.put("debug", DebugCommand::new);
        nouns.put("kafka", KafkaMigrationCommand::new);
        nouns.put("kubernetes", KubernetesCommand::new);
        nouns.put("quickstart", QuickstartCommand::new);
        nouns.put("perf", PerfCommand::new);
        nouns.put(COMPLETION, CompletionCommand::new);
    }

    /** Returns the commands of the core and of these options. */
    public static CommandCatalog of(List<CliExtension> extensions) {
        CommandCatalog catalog = new CommandCatalog(extensions);
        extensions.forEach(extension -> extension.addCommands(catalog));
        return catalog;
    }

    /** Adds a top-level command, which the help lists just before the command {@code next}. */
    public void addBefore(String next, String noun, Supplier<Object> command) {
        if (!nouns.containsKey(next) || nouns.containsKey(noun)) {
            throw new IllegalArgumentException("cannot add " + noun + " before " + next + " to " + nouns.keySet());
        }
        Map<String, Supplier<Object>> former = new LinkedHashMap<>(nouns);
        nouns.clear();
        former.forEach((name, factory) -> {
            if (name.equals(next)) {
                nouns.put(noun, command);
            }
            nouns.put(name, factory);
        });
    }

    /** Adds subcommands to the top-level command {@code noun}, whose help lists them just before {@code next}. */
    public void addSubcommandsBefore(String noun, String next, Supplier<List<Object>> subcommands) {
        Supplier<Object> parent = nouns.get(noun);
        if (parent == null) {
            throw new IllegalArgumentException("there is no command " + noun + " in " + nouns.keySet());
        }
        nouns.put(noun, () -> withSubcommands(new CommandLine(parent.get()), next, subcommands.get()));
    }

    /** Picocli can only append, so the subcommands from {@code next} on are removed and appended again. */
    private static CommandSpec withSubcommands(CommandLine parent, String next, List<Object> subcommands) {
        CommandSpec spec = parent.getCommandSpec();
        List<CommandLine> later = spec.subcommands().values().stream()
                .distinct()
                .dropWhile(command -> !command.getCommandName().equals(next))
                .toList();
        if (later.isEmpty()) {
            throw new IllegalArgumentException(spec.name() + " has no subcommand " + next);
        }
        later.forEach(command -> spec.removeSubcommand(command.getCommandName()));
        subcommands.forEach(parent::addSubcommand);
        later.forEach(parent::addSubcommand);
        return spec;
    }

    Map<String, Supplier<Object>> nouns() {
        return Collections.unmodifiableMap(nouns);
    }

    /** The options of a broker that this process starts. */
    public List<CliExtension> extensions() {
        return extensions;
    }

    /** Gives {@code produce} these flags. */
    public void encodeRecordsWith(Supplier<ProduceEncodingOptions> flags) {
        nouns.put("produce", () -> new ProduceCommand(flags.get()));
    }

    /** Gives {@code consume} these flags. */
    public void decodeRecordsWith(Supplier<ConsumeDecodingOptions> flags) {
        nouns.put("consume", () -> new ConsumeCommand(flags.get()));
    }

    /** Used by {@code metadata restore} and {@code metadata recover}. */
    public LaterUploadFinder laterUploads() {
        return laterUploads;
    }

    public void findLaterUploadsWith(LaterUploadFinder finder) {
        laterUploads = finder;
    }

    /** The types of files and of records that the options add to {@code log dump}. */
    public DumpedTypes dumpedTypes() {
        return dumpedTypes;
    }

    /** Used by {@code topic add-partitions}. */
    public List<AddedPartitionsWarning> partitionWarnings() {
        return List.copyOf(partitionWarnings);
    }

    public void warnOfAddedPartitionsWith(AddedPartitionsWarning warning) {
        partitionWarnings.add(warning);
    }
}
