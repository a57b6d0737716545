/**
 * The shell of healing and balancing. {@link io.lograft.broker.balance.runtime.BalancerRuntime} runs the rounds of
 * {@link io.lograft.broker.balance.ClusterBalancer} while its broker is the controller.
 *
 * <p>It has a loop of its own, because a plan for many partitions must not delay the brokers' heartbeats. It reaches
 * the quorum and the brokers through {@link io.lograft.broker.balance.runtime.BalancerPort}.
 */
package io.lograft.broker.balance.runtime;
