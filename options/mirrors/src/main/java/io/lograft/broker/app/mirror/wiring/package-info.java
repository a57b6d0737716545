/**
 * Connects mirrors to a broker, to its files and to the schema registry.
 * {@link io.lograft.broker.app.mirror.wiring.MirrorWiring} is the entry.
 */
package io.lograft.broker.app.mirror.wiring;
