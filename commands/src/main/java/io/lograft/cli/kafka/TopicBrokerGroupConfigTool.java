package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.KafkaToolClients.await;

import io.lograft.cli.CliFailure;
import io.lograft.cli.kafka.TranslatedKafkaCommand.Work;
import io.lograft.client.Operations;
import io.lograft.client.TopicListing;
import io.lograft.model.ConcurrentCalls;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;

/** The part of {@code kafka-configs.sh} that describes and alters the settings of topics, brokers and groups. */
record TopicBrokerGroupConfigTool(ConfigToolEntity entity) {
    /** Returns the work that prints the entity's dynamic settings, or all its effective ones. */
    Work description(boolean isAll) {
        return (clients, out) -> {
            if (type() == ConfigResource.Type.TOPIC && !clients.hasKafkaPort()) {
                describeByGrpc(clients, isAll, out);
                return;
            }
            List<ConfigResource> resources = entity.name()
                    .map(Stream::of)
                    .orElseGet(() -> allNames(clients))
                    .map(name -> resource(clients, name))
                    .toList();
            Map<ConfigResource, Config> configs = await(clients.admin()
                    .describeConfigs(resources, new DescribeConfigsOptions().includeSynonyms(true))
                    .all());
            resources.forEach(
                    resource -> print(resource.name(), configs.get(resource).entries(), isAll, out));
        };
    }

    /** Describes topic settings over gRPC, for a cluster without a Kafka listener. */
    private void describeByGrpc(KafkaToolClients clients, boolean isAll, PrintStream out) {
        io.lograft.client.Admin admin = clients.lograft().admin();
        List<String> names = entity.name()
                .map(List::of)
                .orElseGet(() ->
                        admin.listTopics().stream().map(TopicListing::name).toList());
        ConcurrentCalls.stream(names, name -> Map.entry(name, admin.operations().topicSettings(name)), topic -> {
            out.println(heading(topic.getKey(), isAll));
            for (Operations.Setting setting : topic.getValue()) {
                String text = setting.name() + "=" + setting.value();
                if (setting.source().equals("topic")) {
                    out.println(row(text, false, ConfigSource.DYNAMIC_TOPIC_CONFIG + ":" + text));
                } else if (isAll) {
                    out.println(row(text, false, ""));
                }
            }
        });
    }

    private Stream<String> allNames(KafkaToolClients clients) {
        return switch (type()) {
            case TOPIC ->
                await(clients.admin()
                                .listTopics(new ListTopicsOptions().listInternal(true))
                                .names())
                        .stream()
                        .sorted();
            case BROKER -> Stream.concat(brokerIds(clients), Stream.of(ConfigToolEntity.DEFAULT));
            case GROUP ->
                await(clients.admin().listGroups().all()).stream()
                        .map(GroupListing::groupId)
                        .sorted();
            default -> throw new KafkaToolUsageException("--entity-type " + entity.type() + " needs --entity-name");
        };
    }

    private static Stream<String> brokerIds(KafkaToolClients clients) {
        return clients.cluster().brokers().stream().map(Node::id).sorted().map(String::valueOf);
    }

    /**
     * Returns the config resource. It fails at once for a broker that is not live, for which Kafka's client would wait
     * a minute.
     */
    private ConfigResource resource(KafkaToolClients clients, String name) {
        if (entity.type().startsWith("broker")
                && !name.equals(ConfigToolEntity.DEFAULT)
                && brokerIds(clients).noneMatch(name::equals)) {
            throw new CliFailure(
                    "UNKNOWN_BROKER",
                    "'" + name + "' is not one of the live brokers "
                            + brokerIds(clients).toList());
        }
        return new ConfigResource(type(), name);
    }

    private ConfigResource.Type type() {
        return switch (entity.type()) {
            case "topics" -> ConfigResource.Type.TOPIC;
            case "brokers" -> ConfigResource.Type.BROKER;
            case "broker-loggers" -> ConfigResource.Type.BROKER_LOGGER;
            case "groups" -> ConfigResource.Type.GROUP;
            default -> ConfigResource.Type.CLIENT_METRICS;
        };
    }

    private void print(String name, Collection<ConfigEntry> entries, boolean isAll, PrintStream out) {
        out.println(heading(name, isAll));
        entries.stream()
                .filter(entry -> isAll || entry.source() == ownSource(name))
                .sorted(Comparator.comparing(ConfigEntry::name))
                .forEach(entry -> out.println(row(
                        entry.name() + "=" + entry.value(),
                        entry.isSensitive(),
                        entry.synonyms().stream()
                                .map(synonym -> synonym.source() + ":" + synonym.name() + "=" + synonym.value())
                                .collect(Collectors.joining(", ")))));
    }

    private String heading(String name, boolean isAll) {
        return name.equals(ConfigToolEntity.DEFAULT)
                ? "Default configs for " + entity.type() + " in the cluster are:"
                : (isAll ? "All" : "Dynamic") + " configs for " + entity.singular() + " " + name + " are:";
    }

    private static String row(String setting, boolean isSensitive, String synonyms) {
        return "  " + setting + " sensitive=" + isSensitive + " synonyms={" + synonyms + "}";
    }

    private ConfigSource ownSource(String name) {
        return switch (type()) {
            case TOPIC -> ConfigSource.DYNAMIC_TOPIC_CONFIG;
            case BROKER ->
                name.equals(ConfigToolEntity.DEFAULT)
                        ? ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG
                        : ConfigSource.DYNAMIC_BROKER_CONFIG;
            case BROKER_LOGGER -> ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG;
            case GROUP -> ConfigSource.DYNAMIC_GROUP_CONFIG;
            default -> ConfigSource.DYNAMIC_CLIENT_METRICS_CONFIG;
        };
    }

    Work alteration(ConfigTool.Change change) {
        List<AlterConfigOp> operations = new ArrayList<>();
        change.set()
                .forEach((key, value) ->
                        operations.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
        change.deleted()
                .forEach(key ->
                        operations.add(new AlterConfigOp(new ConfigEntry(key, ""), AlterConfigOp.OpType.DELETE)));
        return (clients, out) -> await(clients.admin()
                .incrementalAlterConfigs(Map.of(resource(clients, entity.name().orElseThrow()), operations))
                .all());
    }
}
