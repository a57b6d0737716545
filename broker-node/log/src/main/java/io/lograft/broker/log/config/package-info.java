/**
 * The settings of a partition's log: the broker's defaults with the topic's overrides. They are immutable,
 * self-validating values, and can be replaced while the log is open.
 */
package io.lograft.broker.log.config;
