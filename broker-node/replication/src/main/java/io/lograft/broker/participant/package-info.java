/**
 * What a partition's leader, a group and a producer say to a transaction's coordinator, and what it answers.
 *
 * <p>Pure: all types are immutable.
 */
package io.lograft.broker.participant;
