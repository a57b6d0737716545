package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.KafkaToolClients.await;

import io.lograft.cli.CliFailure;
import io.lograft.cli.LineReader;
import io.lograft.model.ConcurrentCalls;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/** Implements {@code kafka-acls.sh}, which lists, adds and removes ACLs. */
final class AclTool {
    private static final KafkaToolOptionParser ACLS = new KafkaToolOptionParser("kafka-acls.sh")
            .flags("add", "remove", "list", "cluster", "producer", "consumer", "idempotent", "force")
            .values("topic", "group", "transactional-id", "delegation-token", "user-principal")
            .values("resource-pattern-type", "operation", "principal")
            .values("allow-principal", "deny-principal", "allow-host", "deny-host")
            .refused(
                    KafkaToolOptionParser.NO_CONTROLLERS,
                    "bootstrap-controller",
                    "authorizer",
                    "authorizer-properties");

    private AclTool() {}

    static TranslatedKafkaCommand acls(List<String> arguments, KafkaToolLookups lookups) {
        KafkaToolCommandLine line = ACLS.parse(arguments, lookups);
        AclToolOptions choice = new AclToolOptions(line);
        String action = line.action("add", "remove", "list");
        if (action.equals("list")) {
            line.allowOnly(
                    action,
                    "topic",
                    "group",
                    "cluster",
                    "transactional-id",
                    "delegation-token",
                    "user-principal",
                    "resource-pattern-type",
                    "principal",
                    "force");
            List<ResourcePatternFilter> resources = choice.resources().isEmpty()
                    ? List.of(new ResourcePatternFilter(
                            ResourceType.ANY,
                            null,
                            line.has("resource-pattern-type")
                                            && choice.patternType().isSpecific()
                                    ? choice.patternType()
                                    : PatternType.ANY))
                    : choice.resources();
            List<String> principals = choice.principals("principal");
            return TranslatedKafkaCommand.by(line, (clients, out) -> list(clients.admin(), resources, principals, out));
        }
        line.atMostOne(action, "principal");
        Map<ResourcePatternFilter, List<AccessControlEntry>> acls = choice.acls();
        if (action.equals("remove")) {
            return TranslatedKafkaCommand.by(
                    line, (clients, out) -> remove(clients.admin(), acls, line.has("force"), out));
        }
        if (!choice.patternType().isSpecific()) {
            throw new KafkaToolUsageException("--add takes --resource-pattern-type literal or prefixed");
        }
        return TranslatedKafkaCommand.by(line, (clients, out) -> add(clients.admin(), acls, out));
    }

    private static void list(
            Admin admin, List<ResourcePatternFilter> resources, List<String> principals, PrintStream out) {
        List<AclBinding> found = ConcurrentCalls.map(resources, resource -> present(admin, resource)).stream()
                .flatMap(Collection::stream)
                .distinct()
                .sorted(Comparator.comparing(AclBinding::toString))
                .toList();
        if (principals.isEmpty()) {
            print(found, out);
        }
        for (String principal : principals) {
            out.println("ACLs for principal `" + principal + "`");
            print(
                    found.stream()
                            .filter(acl -> acl.entry().principal().equals(principal))
                            .toList(),
                    out);
        }
    }

    private static Collection<AclBinding> present(Admin admin, ResourcePatternFilter resource) {
        return await(admin.describeAcls(new AclBindingFilter(resource, AccessControlEntryFilter.ANY))
                .values());
    }

    private static void print(List<AclBinding> acls, PrintStream out) {
        acls.stream()
                .collect(Collectors.groupingBy(
                        AclBinding::pattern,
                        LinkedHashMap::new,
                        Collectors.mapping(AclBinding::entry, Collectors.toList())))
                .forEach((resource, entries) -> {
                    out.println("Current ACLs for resource `" + resource + "`:");
                    printEntries("", entries, out);
                    out.println();
                });
    }

    private static void printEntries(String firstIndent, List<AccessControlEntry> entries, PrintStream out) {
        out.print(firstIndent);
        for (AccessControlEntry entry : entries) {
            out.print("\t");
            out.println(entry.toString());
        }
    }

    private static void add(Admin admin, Map<ResourcePatternFilter, List<AccessControlEntry>> acls, PrintStream out) {
        acls.forEach((filter, entries) -> {
            ResourcePattern resource = new ResourcePattern(filter.resourceType(), filter.name(), filter.patternType());
            List<AccessControlEntry> missing = new ArrayList<>(entries);
            for (AclBinding acl : present(admin, filter)) {
                if (missing.remove(acl.entry())) {
                    out.println("Acl " + acl + " already exists.");
                }
            }
            if (!missing.isEmpty()) {
                out.println("Adding ACLs for resource `" + resource + "`: ");
                printEntries(" ", missing, out);
                out.println();
                await(admin.createAcls(missing.stream()
                                .map(entry -> new AclBinding(resource, entry))
                                .toList())
                        .all());
            }
        });
    }

    private static void remove(
            Admin admin, Map<ResourcePatternFilter, List<AccessControlEntry>> acls, boolean isForced, PrintStream out) {
        LineReader responses = new LineReader(System.in);
        acls.forEach((resource, entries) -> {
            if (isForced || isConfirmed(resource, entries, responses, out)) {
                remove(admin, resource, entries);
            }
        });
    }

    private static void remove(Admin admin, ResourcePatternFilter resource, List<AccessControlEntry> entries) {
        List<AccessControlEntryFilter> filters = entries.isEmpty()
                ? List.of(AccessControlEntryFilter.ANY)
                : entries.stream().map(AccessControlEntry::toFilter).toList();
        await(admin.deleteAcls(filters.stream()
                        .map(entry -> new AclBindingFilter(resource, entry))
                        .toList())
                .all());
    }

    private static boolean isConfirmed(
            ResourcePatternFilter resource, List<AccessControlEntry> entries, LineReader responses, PrintStream out) {
        if (entries.isEmpty()) {
            out.println("Are you sure you want to delete all ACLs for resource filter `" + resource + "`? (y/n)");
        } else {
            out.println("Are you sure you want to remove ACLs: ");
            printEntries(" ", entries, out);
            out.println(" from resource filter `" + resource + "`? (y/n)");
        }
        out.flush();
        try {
            byte[] response = responses.next();
            if (response == null) {
                throw new KafkaToolUsageException(
                        "there is no answer on standard input; --force removes without asking");
            }
            return new String(response, StandardCharsets.UTF_8).strip().equalsIgnoreCase("y");
        } catch (IOException e) {
            throw new CliFailure("INPUT", "standard input cannot be read: " + e.getMessage());
        }
    }
}
