package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.TranslatedKafkaCommand.step;

import io.lograft.cli.SettingTimeNotes;
import io.lograft.cli.kafka.TranslatedKafkaCommand.Output;
import io.lograft.cli.kafka.TranslatedKafkaCommand.Work;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Implements {@code kafka-configs.sh}, by translating its command line into a Lograft CLI command or admin calls. Pure.
 */
final class ConfigTool {
    private static final KafkaToolOptionParser CONFIGS = new KafkaToolOptionParser("kafka-configs.sh")
            .flags("alter", "describe", "all", "entity-default")
            .flags("broker-defaults", "client-defaults", "user-defaults", "ip-defaults")
            .values("entity-type", "entity-name", "add-config", "add-config-file", "delete-config")
            .values("topic", "broker", "broker-logger", "client", "user", "ip", "group", "client-metrics")
            .ignored("there is no confirmation before a change", "force")
            .refused(KafkaToolOptionParser.NO_CONTROLLERS, "bootstrap-controller");

    /** The settings to set, and the keys to delete. */
    record Change(Map<String, String> set, List<String> deleted) {}

    private ConfigTool() {}

    static TranslatedKafkaCommand configs(List<String> arguments, KafkaToolLookups lookups) {
        KafkaToolCommandLine line = CONFIGS.parse(arguments, lookups);
        List<ConfigToolEntity> entities = ConfigToolEntity.of(line);
        ConfigToolEntity first = entities.get(0);
        if (line.action("alter", "describe").equals("describe")) {
            List.of("add-config", "add-config-file", "delete-config").forEach(name -> line.atMostOne("describe", name));
            return TranslatedKafkaCommand.by(
                    line,
                    first.hasQuotas()
                            ? new QuotaAndScramConfigTool(entities)::describe
                            : new TopicBrokerGroupConfigTool(first).description(line.has("all")));
        }
        if (entities.stream().anyMatch(entity -> entity.name().isEmpty())) {
            throw new KafkaToolUsageException("kafka-configs.sh --alter needs --entity-name or --entity-default");
        }
        Change change = change(line, lookups);
        String name = first.name().orElseThrow();
        String done = first.isDefault()
                ? "Completed updating default config for " + first.type() + " in the cluster."
                : "Completed updating config for " + first.singular() + " " + name + ".";
        if (first.type().equals("topics")) {
            KafkaToolCommandLine.Command command =
                    line.command("topic", "alter").named(name);
            change.set().forEach((key, value) -> command.with("--config", key + "=" + value));
            return TranslatedKafkaCommand.of(
                    line, step(command.with("--remove", change.deleted()), new Output.FixedText(done + "\n")));
        }
        line.notes().addAll(SettingTimeNotes.of(change.set()));
        Work work = first.hasQuotas()
                ? new QuotaAndScramConfigTool(entities).alteration(change)
                : new TopicBrokerGroupConfigTool(first).alteration(change);
        return TranslatedKafkaCommand.by(line, (clients, out) -> {
            work.run(clients, out);
            out.println(done);
        });
    }

    private static Change change(KafkaToolCommandLine line, KafkaToolLookups lookups) {
        Map<String, String> set = new LinkedHashMap<>();
        line.one("add-config-file")
                .ifPresent(file -> KafkaToolPropertiesParser.ofFile(file, lookups)
                        .forEach((key, value) -> set.put(key, value.strip())));
        line.all("add-config").forEach(list -> set.putAll(settings(list)));
        List<String> deleted = line.all("delete-config").stream()
                .flatMap(list -> Pattern.compile(",").splitAsStream(list))
                .map(String::strip)
                .toList();
        if (set.isEmpty() && deleted.isEmpty()) {
            throw new KafkaToolUsageException("kafka-configs.sh --alter has no setting to add or to delete");
        }
        return new Change(set, deleted);
    }

    /** Splits {@code a=1,b=[x,y]}, where brackets hold a value with commas. */
    private static Map<String, String> settings(String list) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String part : list.split(",(?![^\\[]*])", -1)) {
            int equals = part.indexOf('=');
            if (equals < 1) {
                // The part is not quoted, as it may belong to a password.
                throw new KafkaToolUsageException("part " + (settings.size() + 1)
                        + " of --add-config is not KEY=VALUE; put a value with commas in brackets");
            }
            String value = part.substring(equals + 1).strip();
            boolean isList = value.startsWith("[") && value.endsWith("]");
            settings.put(part.substring(0, equals).strip(), isList ? value.substring(1, value.length() - 1) : value);
        }
        return settings;
    }
}
