/**
 * Decides when a replica of this broker is opened, stopped, given up, moved and deleted:
 * {@link io.lograft.broker.host.life.ReplicaLifecycle}. Pure; its shell is {@code host.ReplicaLifecycleExecutor}.
 */
package io.lograft.broker.host.life;
