/**
 * Decides when a broker looks for the controller, registers, asks to be let in and drains:
 * {@link io.lograft.broker.cluster.session.SessionCore}. Pure; its shell is {@code cluster.BrokerSession}.
 */
package io.lograft.broker.cluster.session;
