/** Loads, reloads and checks TLS certificates and keys, for both clients and brokers. Not part of the SDK's API. */
package io.lograft.client.tls;
