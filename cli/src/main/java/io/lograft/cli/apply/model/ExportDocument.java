package io.lograft.cli.apply.model;

import io.lograft.broker.report.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The output of {@code export}. The components are the keys of the file that {@code apply} reads. A section is absent
 * if it was not exported.
 */
public record ExportDocument(
        @Json.IfPresent Optional<Map<String, String>> settings,
        @Json.IfPresent Optional<List<Topic>> topics,
        @Json.IfPresent Optional<List<Queue>> queues,
        @Json.IfPresent Optional<List<Subject>> subjects,
        @Json.IfPresent Optional<List<Role>> roles,
        @Json.IfPresent Optional<List<Acl>> acls,
        @Json.IfPresent Optional<List<ClientQuota>> quotas) {
    /** An entry of {@code topics}. */
    public record Topic(
            String name,
            int partitions,
            int replicas,
            @Json.IfPresent Optional<Map<String, String>> config) {}

    /** An entry of {@code queues}. */
    public record Queue(
            String name,
            List<String> topics,
            @Json.IfPresent Optional<Map<String, String>> config) {}

    /** An entry of {@code subjects}. */
    public record Subject(
            String name,
            @Json.IfPresent Optional<Map<String, String>> config,
            @Json.IfPresent Optional<List<Schema>> versions) {}

    /** An entry of a subject's {@code versions}. */
    public record Schema(
            String type,
            @Json.IfPresent Optional<String> compatibility,
            @Json.IfPresent Optional<List<Reference>> references,
            @Json.IfPresent Optional<String> metadata,
            @Json.IfPresent Optional<String> ruleSet,
            String schema) {}

    /** An entry of a version's {@code references}. */
    public record Reference(
            String name,
            String subject,
            @Json.IfPresent Optional<Integer> index,
            @Json.IfPresent Optional<Integer> version) {}

    /** An entry of {@code roles}. */
    public record Role(String name, List<String> members) {}

    /** An entry of {@code acls}. */
    public record Acl(
            String principal,
            @Json.IfPresent Optional<List<String>> allow,
            @Json.IfPresent Optional<List<String>> deny,
            List<String> resources,
            @Json.IfPresent Optional<String> pattern,
            @Json.IfPresent Optional<String> host) {}

    /** An entry of {@code quotas}. */
    public record ClientQuota(
            @Json.IfPresent Optional<String> user,
            @Json.IfPresent Optional<String> clientId,
            Map<String, String> config) {}
}
