/**
 * The requests that producers, partition leaders and group coordinators send to a transaction coordinator, and its
 * replies.
 *
 * <p>Pure: all types are immutable.
 */
package io.lograft.broker.participant;
