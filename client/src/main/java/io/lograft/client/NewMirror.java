package io.lograft.client;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The definition of a mirror, for {@link MirrorAdmin#create}.
 *
 * <pre>{@code
 * NewMirror.of("old", "kafka-1:9092").withTopics(List.of("orders.*")).withConfigFile("old.properties")
 * }</pre>
 *
 * @param source the comma-separated {@code HOST:PORT} addresses of the source's Kafka listeners
 * @param configFile the name of a {@code client.properties} in each broker's {@code mirror.config.dir}; empty for none
 * @param topics regular expressions that match whole names, like {@code excludedTopics} and {@code groups}; empty for
 *     all
 * @param groups empty for all
 * @param throttleBytesPerSecond the most that each broker fetches; 0 for no limit
 * @param schemaRegistry the URL of the source's schema registry; empty if no schemas are to be copied
 */
public record NewMirror(
        String name,
        String source,
        String configFile,
        List<String> topics,
        List<String> excludedTopics,
        List<String> groups,
        long throttleBytesPerSecond,
        Set<Feature> features,
        String schemaRegistry) {

    /** The optional features of a mirror. */
    public enum Feature {
        /** The topics have a retention of their own, and do not follow the source's log start. */
        KEEP,
        /** The ACLs of topics, groups and transactional ids are copied, with their later changes. */
        ACLS,
        /**
         * Topics that the source has mirrored from this cluster are taken over. They need {@code read.only=true}, and
         * no record beyond {@link MirrorPlan.Topic#keptOffsets}.
         */
        REVERSE,
        /** All ACLs, passwords, members of roles, blocks and quotas of a Lograft are copied, with their later changes. */
        USERS
    }

    /** Throws IllegalArgumentException for an address with a login in it, which would reach the audit log. */
    public NewMirror {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(configFile, "configFile");
        if (source.contains("@")) {
            throw new IllegalArgumentException("the source is HOST:PORT; a login belongs in its client.properties");
        }
        if (schemaRegistry.contains("@")) {
            throw new IllegalArgumentException(
                    "the login for the schema registry belongs in the source's client.properties");
        }
        topics = List.copyOf(topics);
        excludedTopics = List.copyOf(excludedTopics);
        groups = List.copyOf(groups);
        features = Set.copyOf(features);
    }

    /** Defines a mirror of all topics and groups. */
    public static NewMirror of(String name, String source) {
        return new NewMirror(name, source, "", List.of(), List.of(), List.of(), 0, Set.of(), "");
    }

    public NewMirror withConfigFile(String file) {
        return new NewMirror(
                name, source, file, topics, excludedTopics, groups, throttleBytesPerSecond, features, schemaRegistry);
    }

    public NewMirror withTopics(List<String> patterns) {
        return new NewMirror(
                name,
                source,
                configFile,
                patterns,
                excludedTopics,
                groups,
                throttleBytesPerSecond,
                features,
                schemaRegistry);
    }

    public NewMirror withExcludedTopics(List<String> patterns) {
        return new NewMirror(
                name, source, configFile, topics, patterns, groups, throttleBytesPerSecond, features, schemaRegistry);
    }

    public NewMirror withGroups(List<String> patterns) {
        return new NewMirror(
                name,
                source,
                configFile,
                topics,
                excludedTopics,
                patterns,
                throttleBytesPerSecond,
                features,
                schemaRegistry);
    }

    public NewMirror withThrottle(long bytesPerSecond) {
        return new NewMirror(
                name, source, configFile, topics, excludedTopics, groups, bytesPerSecond, features, schemaRegistry);
    }

    /**
     * Returns a copy that also mirrors this schema registry. Each schema is copied with its id, before the records that
     * use it.
     */
    public NewMirror withSchemaRegistry(String url) {
        return new NewMirror(
                name, source, configFile, topics, excludedTopics, groups, throttleBytesPerSecond, features, url);
    }

    public NewMirror with(Feature feature) {
        Set<Feature> more = new HashSet<>(features);
        more.add(feature);
        return new NewMirror(
                name, source, configFile, topics, excludedTopics, groups, throttleBytesPerSecond, more, schemaRegistry);
    }
}
