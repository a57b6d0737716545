/**
 * Parses a broker's configuration into typed records.
 *
 * <p>{@link io.lograft.broker.app.config.ConfigLoader} is the entry point. It reads a file, the environment and
 * {@code --set}, in increasing precedence, into a {@link io.lograft.broker.app.config.BrokerConfig}. That has what is
 * checked, resolved or derived at the start. Components read their plain limits and intervals from
 * {@link io.lograft.metadata.control.BrokerSettings}. All keys are defined in
 * {@link io.lograft.metadata.setting.SettingTable}.
 *
 * <p>Threading: the records are immutable; the rest is used by the thread that starts the process.
 *
 * <p>May use the settings types of the components. Only the wiring and the command line use this package.
 */
package io.lograft.broker.app.config;
