/** The metadata of access control: rules, passwords, roles, blocks and quotas; and the lobby of a port. Pure. */
package io.lograft.access;
