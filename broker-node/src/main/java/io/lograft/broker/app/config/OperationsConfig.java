package io.lograft.broker.app.config;

/**
 * The settings that concern only operators.
 *
 * @param rack empty for none
 */
public record OperationsConfig(String rack, String loggingLevel, String loggingFormat, boolean hasConsole) {}
