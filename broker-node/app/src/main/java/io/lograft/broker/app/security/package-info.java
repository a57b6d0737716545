/**
 * Wires authentication, authorization, quotas and the audit log. {@link io.lograft.broker.app.security.NodeSecurity}
 * is the entry.
 */
package io.lograft.broker.app.security;
