/** Finds out who somebody is: by certificate, password or token. */
package io.lograft.broker.access.login;
