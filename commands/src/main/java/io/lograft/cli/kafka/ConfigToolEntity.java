package io.lograft.cli.kafka;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An entity named on the command line of {@code kafka-configs.sh}, such as a topic, a broker or a user. Does no I/O.
 *
 * @param type the entity type as {@code --entity-type} takes it, such as {@code topics}
 * @param name the entity's name. It is absent to select all entities of the type, and {@link #DEFAULT} for
 *     {@code --entity-default}
 */
record ConfigToolEntity(String type, Optional<String> name) {
    static final String DEFAULT = "";

    private static final List<String> TYPES =
            List.of("topics", "brokers", "broker-loggers", "groups", "client-metrics", "users", "clients", "ips");
    private static final List<String> WITH_DEFAULT = List.of("brokers", "users", "clients", "ips");

    /** One entity, or a user and a client. */
    static List<ConfigToolEntity> of(KafkaToolCommandLine line) {
        Set<ConfigToolEntity> entities = new LinkedHashSet<>(byType(line));
        for (String type : TYPES) {
            String option = type.equals("client-metrics") ? type : singular(type);
            line.all(option)
                    .forEach(name -> entities.add(new ConfigToolEntity(type, Optional.of(named(option, name)))));
            if (line.has(option + "-defaults")) {
                entities.add(new ConfigToolEntity(type, Optional.of(DEFAULT)));
            }
        }
        // With --topic T, "--entity-type topics" only says the same again.
        List.copyOf(entities).stream()
                .filter(entity -> entity.name.isPresent())
                .forEach(entity -> entities.remove(new ConfigToolEntity(entity.type, Optional.empty())));
        if (entities.isEmpty()) {
            entities.add(new ConfigToolEntity("topics", Optional.empty()));
        }
        List<String> types =
                entities.stream().map(ConfigToolEntity::type).sorted().toList();
        if (types.size() > 1 && !types.equals(List.of("clients", "users"))) {
            throw new KafkaToolUsageException("kafka-configs.sh takes one entity, or a user and a client");
        }
        return List.copyOf(entities);
    }

    /** Pairs entity types with entity names, in command-line order. */
    private static List<ConfigToolEntity> byType(KafkaToolCommandLine line) {
        List<String> names = new ArrayList<>();
        line.options().forEach((option, values) -> {
            if (option.equals("entity-name")) {
                values.forEach(name -> names.add(named(option, name)));
            } else if (option.equals("entity-default")) {
                values.forEach(flag -> names.add(DEFAULT));
            }
        });
        List<String> types = line.has("entity-type") || names.isEmpty() ? line.all("entity-type") : List.of("topics");
        if (names.size() > types.size()) {
            throw new KafkaToolUsageException("each --entity-name or --entity-default needs its own --entity-type");
        }
        List<ConfigToolEntity> entities = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            ConfigToolEntity entity =
                    new ConfigToolEntity(types.get(i), names.stream().skip(i).findFirst());
            if (!TYPES.contains(entity.type)) {
                throw new KafkaToolUsageException("--entity-type " + entity.type + " is not one of " + TYPES);
            }
            if (entity.isDefault() && !WITH_DEFAULT.contains(entity.type)) {
                throw new KafkaToolUsageException("--entity-default is for " + String.join(", ", WITH_DEFAULT));
            }
            entities.add(entity);
        }
        return entities;
    }

    /** Rejects an empty name, so that a script's unset variable does not select the default entity. */
    private static String named(String option, String name) {
        if (name.isEmpty()) {
            throw new KafkaToolUsageException("--" + option + " is empty");
        }
        return name;
    }

    boolean isDefault() {
        return name.equals(Optional.of(DEFAULT));
    }

    boolean hasQuotas() {
        return List.of("users", "clients", "ips").contains(type);
    }

    String singular() {
        return singular(type);
    }

    private static String singular(String type) {
        return type.substring(0, type.length() - 1);
    }
}
