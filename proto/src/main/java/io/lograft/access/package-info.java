/**
 * The access control entries of the cluster metadata: ACLs, passwords, roles, blocked users and quotas. It also has a
 * tracker of unauthenticated connections. Pure.
 */
package io.lograft.access;
