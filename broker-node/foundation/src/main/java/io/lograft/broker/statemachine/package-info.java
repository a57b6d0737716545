/**
 * The one way in which a shell runs a pure state machine: {@link io.lograft.broker.statemachine.Driver}. A partition's
 * replica, the life of a replica and the broker's session use it. Knows no domain and no thread.
 */
package io.lograft.broker.statemachine;
