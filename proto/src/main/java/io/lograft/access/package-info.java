/** The metadata of access control: rules, passwords, roles, blocks and quotas; and pending connections. Pure. */
package io.lograft.access;
