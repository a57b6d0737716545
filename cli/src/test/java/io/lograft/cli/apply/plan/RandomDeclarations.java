package io.lograft.cli.apply.plan;

import io.lograft.cli.apply.model.OwnedNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Writes random files over a few names, so that two of them overlap in every way. */
record RandomDeclarations(Random random) {
    static final List<String> USERS = List.of("ann", "bob");
    static final List<String> GROUPS = List.of("Group:/a", "Group:b");
    private static final List<String> TOPICS = List.of("a.1", "a.2", "no", "1.10", "007", "null");
    private static final List<String> ROLES = List.of("a-dev", "a-ops", "b", "admin");

    /** The fewest partitions of a later file are the most of an earlier one. */
    String file(int partitionCountMin) {
        List<String> topics = some(TOPICS);
        return settings() + topics(topics, partitionCountMin) + queues(topics) + subjects() + access();
    }

    String owns() {
        List<String> patterns = List.of("[]", "['a*']", "['*']", "['*']", "['*', '!a*']");
        return Stream.of(OwnedNames.Kind.values())
                .map(kind -> "  " + kind.word() + ": "
                        + one(patterns).replace("a*", kind == OwnedNames.Kind.SETTINGS ? "log.c*" : "a*") + "\n")
                .collect(Collectors.joining("", "owns:\n", ""));
    }

    /** Returns some values that a single broker has. */
    Map<String, String> brokerValues() {
        return some(List.of(
                        Map.entry("log.retention.ms", one(List.of("1000", "864000000", "-1"))),
                        Map.entry("log.retention.bytes", one(List.of("1024", "-1"))),
                        Map.entry("log.cleanup.policy", one(List.of("delete", "compact")))))
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private String settings() {
        return "settings: "
                + map(
                        "log.retention.ms: " + one(List.of("1d", "30d", "-1")),
                        "log.retention.bytes: " + one(List.of("1GB", "-1")),
                        "log.cleanup.policy: " + one(List.of("delete", "compact")),
                        "topic.policy.replicas.max: " + one(List.of("3", "5")))
                + "\n";
    }

    private String topics(List<String> names, int partitionCountMin) {
        List<String> entries = new ArrayList<>();
        for (String name : names) {
            String config = map(
                    "retention.ms: " + one(List.of("7d", "604800000", "1h", "90d")),
                    "cleanup.policy: "
                            + one(List.of("delete", "compact", "[compact, delete]", "'delete,compact'", "''")),
                    "min.cleanable.dirty.ratio: " + one(List.of("0.5", "0.50", "0.1")));
            entries.add("{name: '%s', partitions: %d, config: %s}"
                    .formatted(name, partitionCountMin + random.nextInt(2), config));
        }
        if (random.nextBoolean()) {
            entries.add("{name: dlq.a-q, config: {errors.deadletterqueue.group.enable: true, retention.bytes: 1GB}}");
        }
        return list("topics", entries);
    }

    private String queues(List<String> topics) {
        List<String> entries = new ArrayList<>();
        for (String name : some(List.of("a-q", "b-q"))) {
            String config = map(
                    "share.order: " + one(List.of("key", "none")),
                    "share.delivery.count.limit: " + one(List.of("3", "10")),
                    "share.record.lock.duration.ms: " + one(List.of("30s", "1min")));
            entries.add("{name: %s, topics: %s, config: %s}".formatted(name, quoted(some(topics)), config));
        }
        return list("queues", entries);
    }

    /** Any sequence of these schemas is compatible, because each field has a default. */
    private String subjects() {
        List<String> entries = new ArrayList<>();
        boolean hasCommon = random.nextBoolean();
        if (hasCommon) {
            entries.add("{name: a-z, versions: [%s]}".formatted(versions("Common", "", "")));
        }
        for (String name : some(List.of("a-value", ":.other:a-value", "b-value"))) {
            boolean refers = hasCommon && random.nextBoolean();
            String versions = refers
                    ? versions(
                            "Event",
                            ",{\"name\":\"common\",\"type\":[\"null\",\"Common\"],\"default\":null}",
                            ", references: [{name: Common, subject: ':.:a-z', index: 1}]")
                    : versions("Event", "", "");
            String config = map("compatibility: " + one(List.of("full", "NONE")));
            entries.add("{name: '%s', config: %s, versions: [%s]}".formatted(name, config, versions));
        }
        return list("subjects", entries);
    }

    private String versions(String record, String moreFields, String references) {
        int first = random.nextInt(3);
        return IntStream.rangeClosed(first, first + random.nextInt(2))
                .mapToObj(field -> "{schema: '{\"type\":\"record\",\"name\":\"" + record + "\",\"fields\":"
                        + "[{\"name\":\"f" + field + "\",\"type\":\"int\",\"default\":0}" + moreFields + "]}'"
                        + references + "}")
                .collect(Collectors.joining(", "));
    }

    String access() {
        List<String> members = Stream.concat(USERS.stream(), GROUPS.stream()).toList();
        List<String> roles = some(ROLES).stream()
                .map(role -> "{name: %s, members: %s}".formatted(role, quoted(some(members))))
                .toList();
        Set<String> acls = new TreeSet<>();
        for (int count = random.nextInt(14); count > 0; count--) {
            acls.add("{principal: '%s', %s: %s"
                    .formatted(
                            one(List.of("ann", "*", "Role:a-dev", "Role:a-dev", "Role:a-ops", "Role:a-ops", "Role:b")),
                            one(List.of("allow", "allow", "deny")),
                            one(List.of(
                                    "read, resources: 'topic:a.*'}",
                                    "all, resources: 'topic:*'}",
                                    "read, resources: 'topic:a.1'}",
                                    "write, resources: 'topic:a.1', host: 10.0.0.0/8}",
                                    "write, resources: 'transactional-id:a*'}",
                                    "alter, resources: cluster}"))));
        }
        List<String> quotas = some(List.of("user: ann", "user: '*'", "clientId: a-app")).stream()
                .map(owner -> "{%s, config: {producer_byte_rate: %s}}".formatted(owner, one(List.of("1MB", "2.5"))))
                .toList();
        return list("roles", roles) + list("acls", List.copyOf(acls)) + list("quotas", quotas);
    }

    private static String list(String key, List<String> entries) {
        return key + ": [" + String.join(",\n  ", entries) + "]\n";
    }

    private static String quoted(List<String> names) {
        return names.stream().map(name -> "'" + name + "'").collect(Collectors.joining(", ", "[", "]"));
    }

    private String map(String... entries) {
        return "{" + String.join(", ", some(List.of(entries))) + "}";
    }

    private <T> List<T> some(List<T> all) {
        return all.stream().filter(_ -> random.nextBoolean()).toList();
    }

    <T> T one(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
