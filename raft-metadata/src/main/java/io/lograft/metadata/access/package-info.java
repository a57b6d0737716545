/**
 * Parses the hosts of ACLs, and detects ACLs, role members, user blocks and quotas that can never match. Pure.
 *
 * <p>A broker calls {@link io.lograft.metadata.access.AccessEntryValidator} before it submits a change. The voters do
 * not, because they must apply the commands of earlier versions exactly as those versions did.
 */
package io.lograft.metadata.access;
