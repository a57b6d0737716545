/**
 * Turns a broker's settings from text into records.
 *
 * <p>{@link io.lograft.broker.app.config.ConfigLoader} is the entry: it reads a file, then the environment, then {@code
 * --set}, the last wins, into a {@link io.lograft.broker.app.config.BrokerConfig}. The latter contains one small record
 * for each component, so that no component sees another's settings. All keys stand in {@link io.lograft.metadata.setting.SettingTable}.
 *
 * <p>Threading: the records are immutable; the rest is used by the thread that starts the process.
 *
 * <p>May use the settings of the components that it makes; only the wiring and the command line use it.
 */
package io.lograft.broker.app.config;
