/** The metadata of access control: rules, passwords, roles, blocks and quotas. Pure values. */
package io.lograft.access;
