/** Authenticates clients by certificate, password or token. */
package io.lograft.broker.access.login;
