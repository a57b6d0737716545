/**
 * How an option is connected to a broker. It implements {@link io.lograft.broker.app.extension.BrokerExtension}, builds on
 * the {@link io.lograft.broker.app.extension.BrokerCore}, and fills those
 * {@link io.lograft.broker.app.extension.BrokerHooks} through which the core calls it.
 *
 * <p>Threading: one thread connects all options, before the broker starts.
 */
package io.lograft.broker.app.extension;
