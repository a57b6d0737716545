/** What the metadata say about who may do what: rules, passwords, roles, blocks and quotas. Pure values. */
package io.lograft.access;
