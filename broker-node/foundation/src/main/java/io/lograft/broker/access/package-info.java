/**
 * Authorization, quotas and the audit log, for all protocols. Does no network I/O, and reads time from an injected
 * clock.
 */
package io.lograft.broker.access;
