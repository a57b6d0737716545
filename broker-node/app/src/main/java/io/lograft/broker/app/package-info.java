/**
 * The one place that wires the parts of a broker.
 *
 * <p>{@link io.lograft.broker.app.BrokerNode} is the entry. The command line reads a configuration ({@code config}) and
 * starts a node with it. The packages below this one each wire one subject.
 *
 * <p>Threading: everything here runs on the main thread while the process starts, and on the shutdown hook's thread
 * while it stops.
 *
 * <p>May use every package of the broker; no other package of the broker uses this one.
 */
package io.lograft.broker.app;
