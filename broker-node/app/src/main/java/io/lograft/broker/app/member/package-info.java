/**
 * A broker without its listeners, from a fresh process to a ready member of the cluster. {@link
 * io.lograft.broker.app.member.ClusterMember} is the entry, for the real broker and for the simulator.
 */
package io.lograft.broker.app.member;
