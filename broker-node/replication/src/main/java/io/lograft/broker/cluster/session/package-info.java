/**
 * The state machine of a broker's session with the controller.
 * {@link io.lograft.broker.cluster.session.BrokerSessionCore} decides when to search for the controller, register,
 * request unfencing and drain. Pure; its shell is {@code cluster.BrokerSession}.
 */
package io.lograft.broker.cluster.session;
