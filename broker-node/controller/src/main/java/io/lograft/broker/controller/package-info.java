/**
 * The controller role of a broker: it holds the sessions of all brokers, fences those that are down, and sends them
 * every metadata change.
 *
 * <p>{@link io.lograft.broker.controller.BrokerLivenessTracker} decides on fencing. It is pure, and uses neither clock
 * nor network.
 */
package io.lograft.broker.controller;
