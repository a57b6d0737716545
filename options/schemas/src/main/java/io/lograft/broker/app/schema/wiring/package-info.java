/**
 * Connects the schema registry to a broker. {@link io.lograft.broker.app.schema.wiring.SchemaRegistryWiring} is the
 * entry, and the other classes fill the broker's hooks.
 */
package io.lograft.broker.app.schema.wiring;
