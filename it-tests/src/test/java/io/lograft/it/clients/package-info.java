/** The SDK and the packages for other languages, against real brokers. */
package io.lograft.it.clients;
