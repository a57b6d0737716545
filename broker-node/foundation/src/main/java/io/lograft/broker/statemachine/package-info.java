/**
 * Runs pure state machines. {@link io.lograft.broker.statemachine.StateMachineDriver} delivers their events and
 * executes their effects. It is used for partition replicas, the replica lifecycle and the broker's session. This
 * package knows nothing of the domain or of threads.
 */
package io.lograft.broker.statemachine;
