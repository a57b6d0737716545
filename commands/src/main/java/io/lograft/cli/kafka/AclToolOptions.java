package io.lograft.cli.kafka;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.CREATE_TOKENS;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_TOKENS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.TWO_PHASE_COMMIT;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/** The resources and ACLs that a command line of {@code kafka-acls.sh} names. Pure. */
record AclToolOptions(KafkaToolCommandLine line) {
    /**
     * A type of resource.
     *
     * @param operations all that it has
     * @param ofProducer those that {@code --producer} stands for
     * @param ofConsumer those that {@code --consumer} stands for
     */
    private record Target(
            String option,
            ResourceType type,
            List<AclOperation> operations,
            List<AclOperation> ofProducer,
            List<AclOperation> ofConsumer) {}

    private static final List<Target> TARGETS = List.of(
            new Target(
                    "topic",
                    ResourceType.TOPIC,
                    List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS),
                    List.of(WRITE, DESCRIBE, CREATE),
                    List.of(READ, DESCRIBE)),
            new Target(
                    "group",
                    ResourceType.GROUP,
                    List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS),
                    List.of(),
                    List.of(READ)),
            new Target(
                    "cluster",
                    ResourceType.CLUSTER,
                    List.of(CREATE, ALTER, DESCRIBE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE),
                    List.of(IDEMPOTENT_WRITE),
                    List.of()),
            new Target(
                    "transactional-id",
                    ResourceType.TRANSACTIONAL_ID,
                    List.of(WRITE, DESCRIBE, TWO_PHASE_COMMIT),
                    List.of(WRITE, DESCRIBE),
                    List.of()),
            new Target("delegation-token", ResourceType.DELEGATION_TOKEN, List.of(DESCRIBE), List.of(), List.of()),
            new Target(
                    "user-principal",
                    ResourceType.USER,
                    List.of(CREATE_TOKENS, DESCRIBE_TOKENS),
                    List.of(),
                    List.of()));

    /** Returns the resources on the command line, which may be none. */
    List<ResourcePatternFilter> resources() {
        return TARGETS.stream().flatMap(this::resources).toList();
    }

    private Stream<ResourcePatternFilter> resources(Target target) {
        if (target.type() == ResourceType.CLUSTER) {
            return line.has("cluster") || line.has("idempotent")
                    ? Stream.of(new ResourcePatternFilter(target.type(), Resource.CLUSTER_NAME, PatternType.LITERAL))
                    : Stream.empty();
        }
        return line.all(target.option()).stream()
                .map(name -> new ResourcePatternFilter(target.type(), name.strip(), patternType()));
    }

    PatternType patternType() {
        return named(
                "resource-pattern-type", line.one("resource-pattern-type").orElse("literal"), PatternType.values());
    }

    /**
     * Returns the ACLs for each resource. The lists are empty if the command line names only resources and no
     * principal.
     */
    Map<ResourcePatternFilter, List<AccessControlEntry>> acls() {
        checkPrincipals();
        boolean isByRole = line.has("producer") || line.has("consumer");
        if (isByRole) {
            checkRoles();
        } else if (line.has("idempotent")) {
            throw new KafkaToolUsageException("--idempotent needs --producer");
        }
        Map<ResourcePatternFilter, List<AccessControlEntry>> acls = new LinkedHashMap<>();
        for (Target target : TARGETS) {
            resources(target).forEach(resource -> {
                List<AclOperation> operations = isByRole ? ofRoles(target) : given(target);
                if (!operations.isEmpty()) {
                    acls.put(resource, entries(operations));
                }
            });
        }
        if (acls.isEmpty()) {
            throw new KafkaToolUsageException("kafka-acls.sh needs --topic, --group, --cluster or --transactional-id");
        }
        return acls;
    }

    /**
     * Rejects options that need a principal but lack one. Kafka's tool would ignore them, and remove all ACLs of the
     * resource.
     */
    private void checkPrincipals() {
        for (String permission : List.of("allow", "deny")) {
            if (line.has(permission + "-host") && !line.has(permission + "-principal")) {
                throw new KafkaToolUsageException("--" + permission + "-host needs --" + permission + "-principal");
            }
        }
        for (String option : List.of("add", "operation", "producer", "consumer")) {
            if (line.has(option) && !line.has("allow-principal") && !line.has("deny-principal")) {
                throw new KafkaToolUsageException("--" + option + " needs --allow-principal or --deny-principal");
            }
        }
    }

    private void checkRoles() {
        for (String role : List.of("producer", "consumer")) {
            line.atMostOne(role, "operation");
            line.atMostOne(role, "deny-principal");
        }
        if (!line.has("topic") || (line.has("consumer") && !line.has("group"))) {
            throw new KafkaToolUsageException("--producer needs --topic, and --consumer needs --topic and --group");
        }
        if (!line.has("producer")) {
            List.of("cluster", "transactional-id", "idempotent").forEach(name -> line.atMostOne("consumer", name));
        }
    }

    private List<AclOperation> ofRoles(Target target) {
        List<AclOperation> operations = new ArrayList<>();
        if (line.has("producer") && (target.type() != ResourceType.CLUSTER || line.has("idempotent"))) {
            operations.addAll(target.ofProducer());
        }
        if (line.has("consumer")) {
            operations.addAll(target.ofConsumer());
        }
        if (operations.isEmpty()) {
            line.notes().add("--" + target.option() + " ignored: the role has no ACL on it");
        }
        return operations;
    }

    private List<AclOperation> given(Target target) {
        List<AclOperation> operations = line.all("operation").stream()
                .map(name -> named("operation", name, AclOperation.values()))
                .toList();
        for (AclOperation operation : operations) {
            if (operation != ALL && !target.operations().contains(operation)) {
                throw new KafkaToolUsageException(
                        "--" + target.option() + " has no operation " + operation + ", but " + target.operations());
            }
        }
        return operations.isEmpty() ? List.of(ALL) : operations;
    }

    private List<AccessControlEntry> entries(List<AclOperation> operations) {
        return Stream.concat(
                        entries("allow", AclPermissionType.ALLOW, operations),
                        entries("deny", AclPermissionType.DENY, operations))
                .distinct()
                .toList();
    }

    private Stream<AccessControlEntry> entries(String word, AclPermissionType type, List<AclOperation> operations) {
        List<String> hosts = line.has(word + "-host") ? line.all(word + "-host") : List.of("*");
        return principals(word + "-principal").stream()
                .flatMap(principal -> hosts.stream()
                        .flatMap(host -> operations.stream()
                                .map(operation -> new AccessControlEntry(principal, host.strip(), operation, type))));
    }

    List<String> principals(String option) {
        List<String> principals = line.all(option).stream().map(String::strip).toList();
        for (String principal : principals) {
            if (principal.indexOf(':') < 1) {
                throw new KafkaToolUsageException("--" + option + " " + principal + " is not like User:alice");
            }
        }
        return principals;
    }

    /** Takes {@code DescribeConfigs} and {@code DESCRIBE_CONFIGS} alike. */
    private static <E extends Enum<E>> E named(String option, String text, E[] values) {
        List<E> known = Stream.of(values)
                .filter(value -> !value.name().equals("UNKNOWN"))
                .toList();
        return known.stream()
                .filter(value -> value.name()
                        .replace("_", "")
                        .equalsIgnoreCase(text.strip().replace("_", "")))
                .findFirst()
                .orElseThrow(() -> new KafkaToolUsageException("--" + option + " " + text + " is not one of " + known));
    }
}
