/**
 * Decodes the records of {@code __share_group_state} for {@code log dump}.
 */
package io.lograft.broker.dump.queue;
