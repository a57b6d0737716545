package io.lograft.broker.app.config;

/**
 * The settings of this broker's place and role, and those that concern only operators.
 *
 * @param rack empty for none
 * @param readsFromFollowers consumers may read from a follower in their rack
 * @param isControllerOnly this node gets no replicas
 * @param deletesTopics false if no topic may be deleted
 */
public record OperationsConfig(
        String rack,
        boolean readsFromFollowers,
        String loggingLevel,
        String loggingFormat,
        boolean hasConsole,
        boolean isControllerOnly,
        boolean deletesTopics) {}
