package io.lograft.broker.app.config;

/**
 * What only operators see of a broker.
 *
 * @param rack empty for none
 */
public record OperationsConfig(String rack, String loggingLevel, String loggingFormat, boolean hasConsole) {}
