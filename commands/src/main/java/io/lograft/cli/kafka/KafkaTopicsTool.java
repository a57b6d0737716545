package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.KafkaToolClients.await;
import static io.lograft.cli.kafka.TranslatedKafkaCommand.step;

import io.lograft.cli.kafka.TranslatedKafkaCommand.Output;
import io.lograft.cli.kafka.TranslatedKafkaCommand.Step;
import io.lograft.cli.topic.TopicJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.TopicExistsException;

/**
 * Implements {@code kafka-topics.sh}, by translating its command line into {@code lograft topic} commands or admin
 * calls.
 */
final class KafkaTopicsTool {
    private static final KafkaToolOptionParser TOPICS = new KafkaToolOptionParser("kafka-topics.sh")
            .flags("create", "list", "describe", "alter", "delete", "if-not-exists", "if-exists", "exclude-internal")
            .flags("under-replicated-partitions", "unavailable-partitions", "under-min-isr-partitions")
            .flags("at-min-isr-partitions", "topics-with-overrides")
            .values("topic", "partitions", "replication-factor", "replica-assignment", "config", "delete-config")
            .ignored("there is no confirmation before deleting", "force")
            .ignored("all topics come in one answer", "partition-size-limit-per-response")
            .refused("topics are named here, by --topic", "topic-id", "topic-id-type");

    /** These are often left over from the line that created the topic. */
    private static final String[] CREATE_OPTIONS = {"partitions", "replication-factor", "config", "if-not-exists"};

    private KafkaTopicsTool() {}

    static TranslatedKafkaCommand topics(List<String> arguments, KafkaToolLookups lookups) {
        KafkaToolCommandLine line = TOPICS.parse(arguments, lookups);
        KafkaToolTopicSelector choice = new KafkaToolTopicSelector(line, lookups);
        return switch (line.action("create", "list", "describe", "alter", "delete")) {
            case "create" -> create(line);
            case "list" -> list(line);
            case "describe" -> describe(line, choice);
            case "alter" -> alter(line, choice);
            default -> delete(line, choice);
        };
    }

    private static TranslatedKafkaCommand create(KafkaToolCommandLine line) {
        line.ignoreWith("create", "if-exists", "exclude-internal", "delete-config");
        line.allowOnly(
                "create", "topic", "partitions", "replication-factor", "replica-assignment", "config", "if-not-exists");
        // An empty variable of a script would give the topic the default, such as a week's retention.
        line.all("config").stream()
                .filter(setting -> setting.strip().endsWith("="))
                .findFirst()
                .ifPresent(setting -> {
                    throw new KafkaToolUsageException("--config " + setting + " has no value");
                });
        String name = line.required("topic");
        String created = "Created topic " + name + ".\n";
        if (!line.has("replica-assignment")) {
            return TranslatedKafkaCommand.of(
                    line,
                    step(
                            line.command("topic", "create")
                                    .named(name)
                                    .with("--partitions", line.one("partitions"))
                                    .with("--replicas", line.one("replication-factor"))
                                    .with("--config", line.all("config"))
                                    .withIf(line.has("if-not-exists"), "--if-not-exists"),
                            topic -> topic.as(TopicJson.Created.class).isNew() ? created : ""));
        }
        line.atMostOne("replica-assignment", "partitions");
        line.atMostOne("replica-assignment", "replication-factor");
        Map<Integer, List<Integer>> replicas = new TreeMap<>();
        assignment(line).forEach(brokers -> replicas.put(replicas.size(), brokers));
        Map<String, String> configs = KafkaToolPropertiesParser.ofWords(line.all("config"));
        return TranslatedKafkaCommand.by(line, (clients, out) -> {
            try {
                await(clients.admin()
                        .createTopics(List.of(new NewTopic(name, replicas).configs(configs)))
                        .all());
                out.print(created);
            } catch (TopicExistsException e) {
                if (!line.has("if-not-exists")) {
                    throw e;
                }
            }
        });
    }

    /** Reads {@code 1:2,2:3}: the brokers of each partition. */
    private static List<List<Integer>> assignment(KafkaToolCommandLine line) {
        return Pattern.compile(",")
                .splitAsStream(line.required("replica-assignment"))
                .map(brokers -> GetOffsetsTool.numbers(brokers.replace(':', ',')))
                .toList();
    }

    private static TranslatedKafkaCommand list(KafkaToolCommandLine line) {
        line.ignoreWith("list", CREATE_OPTIONS);
        line.ignoreWith("list", "if-exists");
        line.allowOnly("list", "topic", "exclude-internal");
        Pattern requested = KafkaToolTopicSelector.pattern(line.one("topic").orElse(".*"));
        boolean isWithInternal = !line.has("exclude-internal");
        return TranslatedKafkaCommand.of(
                line,
                step(
                        line.command("topic", "list"),
                        result -> TopicsToolFormatter.names(result, requested.asMatchPredicate(), isWithInternal)));
    }

    private static TranslatedKafkaCommand describe(KafkaToolCommandLine line, KafkaToolTopicSelector topics) {
        line.ignoreWith("describe", CREATE_OPTIONS);
        line.allowOnly(
                "describe",
                "topic",
                "if-exists",
                "exclude-internal",
                "under-replicated-partitions",
                "unavailable-partitions",
                "under-min-isr-partitions",
                "at-min-isr-partitions",
                "topics-with-overrides");
        TopicsToolFormatter.DescribeFilter filter = TopicsToolFormatter.DescribeFilter.of(line);
        List<String> names = topics.names();
        return names.isEmpty()
                ? TranslatedKafkaCommand.of(line)
                : TranslatedKafkaCommand.of(
                        line,
                        step(
                                line.command("topic", "describe").named(names.toArray(String[]::new)),
                                result -> TopicsToolFormatter.description(result, filter)));
    }

    private static TranslatedKafkaCommand alter(KafkaToolCommandLine line, KafkaToolTopicSelector topics) {
        line.ignoreWith("alter", "if-not-exists");
        line.allowOnly(
                "alter",
                "topic",
                "if-exists",
                "exclude-internal",
                "partitions",
                "replica-assignment",
                "config",
                "delete-config");
        boolean hasConfigs = line.has("config") || line.has("delete-config");
        if (!line.has("topic") || (!line.has("partitions") && !hasConfigs)) {
            throw new KafkaToolUsageException("kafka-topics.sh --alter needs --topic and --partitions");
        }
        List<String> names = topics.names();
        List<Step> steps = new ArrayList<>();
        for (String name : names) {
            if (line.has("partitions") && !line.has("replica-assignment")) {
                steps.add(step(
                                line.command("topic", "add-partitions")
                                        .named(name)
                                        .with("--to", line.required("partitions")),
                                Output.NOTHING)
                        .on(name));
            }
            if (hasConfigs) {
                steps.add(step(
                                line.command("topic", "alter")
                                        .named(name)
                                        .with("--config", line.all("config"))
                                        .with("--remove", line.all("delete-config")),
                                Output.NOTHING)
                        .on(name));
            }
        }
        return line.has("replica-assignment")
                ? new TranslatedKafkaCommand(line, placedPartitions(line, names), steps)
                : TranslatedKafkaCommand.of(line, steps);
    }

    /**
     * Adds partitions with an explicit assignment. The assignment lists all partitions, but only its new ones are used.
     */
    private static TranslatedKafkaCommand.Work placedPartitions(KafkaToolCommandLine line, List<String> names) {
        List<List<Integer>> replicas = assignment(line);
        if (!line.required("partitions").equals(Integer.toString(replicas.size()))) {
            throw new KafkaToolUsageException(
                    "--replica-assignment has to list as many partitions as --partitions says");
        }
        return (clients, out) -> {
            Map<String, NewPartitions> added = new TreeMap<>();
            await(clients.admin().describeTopics(names).allTopicNames())
                    .forEach((name, topic) -> added.put(
                            name,
                            NewPartitions.increaseTo(
                                    replicas.size(),
                                    replicas.stream()
                                            .skip(topic.partitions().size())
                                            .toList())));
            await(clients.admin().createPartitions(added).all());
        };
    }

    private static TranslatedKafkaCommand delete(KafkaToolCommandLine line, KafkaToolTopicSelector topics) {
        line.ignoreWith("delete", "if-not-exists", "replication-factor");
        line.allowOnly("delete", "topic", "if-exists", "exclude-internal");
        if (!line.has("topic")) {
            throw new KafkaToolUsageException("kafka-topics.sh needs --topic");
        }
        return TranslatedKafkaCommand.of(
                line,
                topics.names().stream()
                        .map(name -> step(
                                line.command("topic", "delete")
                                        .named(name)
                                        .withIf(line.has("if-exists"), "--if-exists"),
                                Output.NOTHING))
                        .toList());
    }
}
