/** Authenticates clients by certificate, password, token or Kerberos ticket. */
package io.lograft.broker.access.login;
