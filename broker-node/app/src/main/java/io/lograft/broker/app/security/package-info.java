/**
 * Wires authentication, authorization, quotas and the audit log. {@link io.lograft.broker.app.security.SecurityWiring}
 * is the entry.
 */
package io.lograft.broker.app.security;
