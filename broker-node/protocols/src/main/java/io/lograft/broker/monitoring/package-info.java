/** Figures for operators: events, the age of troubles, traffic by topic, lag of groups, settings in use. */
package io.lograft.broker.monitoring;
