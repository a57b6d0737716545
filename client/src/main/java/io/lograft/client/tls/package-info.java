/** Certificates and keys in PEM files, for clients and brokers alike. Not part of the SDK's interface. */
package io.lograft.client.tls;
