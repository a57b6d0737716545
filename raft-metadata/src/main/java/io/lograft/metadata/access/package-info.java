/**
 * What the hosts of ACLs mean, and which ACLs, roles, blocks and quotas can never match. Pure.
 *
 * <p>A broker asks {@link io.lograft.metadata.access.AccessCheck} before it submits a change. The voters do not ask it,
 * because they must apply the commands of earlier versions as those versions did.
 */
package io.lograft.metadata.access;
