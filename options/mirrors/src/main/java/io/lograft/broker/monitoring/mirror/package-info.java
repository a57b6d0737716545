/**
 * What mirrors add to a broker's observations of its health.
 */
package io.lograft.broker.monitoring.mirror;
