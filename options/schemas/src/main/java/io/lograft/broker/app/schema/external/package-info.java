/**
 * Calls an external schema registry, by HTTP or HTTPS.
 *
 * <p>{@link io.lograft.broker.app.schema.external.SchemaRegistryHttpClient} sends the requests, on its caller's thread.
 * {@code ExternalRegistryCredentials} reads certificates and credentials from a directory. The broker's console and the
 * command line both use this package.
 */
package io.lograft.broker.app.schema.external;
