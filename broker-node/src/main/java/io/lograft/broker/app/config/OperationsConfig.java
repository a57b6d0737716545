package io.lograft.broker.app.config;

/**
 * The settings that concern only operators.
 *
 * @param rack empty for none
 * @param isControllerOnly this node gets no replicas
 * @param deletesTopics false if no topic may be deleted
 */
public record OperationsConfig(
        String rack,
        String loggingLevel,
        String loggingFormat,
        boolean hasConsole,
        boolean isControllerOnly,
        boolean deletesTopics) {}
