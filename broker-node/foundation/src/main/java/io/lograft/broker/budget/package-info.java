/**
 * How much of a broker's memory and file descriptors its clients may use, and how they share it.
 * {@link io.lograft.broker.budget.BrokerResourcePools} has all pools, each a
 * {@link io.lograft.broker.budget.TenantFairSharePool} that no single user can exhaust.
 * The {@link io.lograft.broker.budget.MemoryPlan} sizes them, and the
 * {@link io.lograft.broker.budget.HeapBudget} keeps their sum within the heap. In a
 * {@link io.lograft.broker.budget.TenantByteBudget}, requests wait for their share.
 * {@link io.lograft.broker.budget.ConnectionLimitTracker} decides which connections stay. Every refusal names a
 * {@link io.lograft.broker.budget.OverloadLimitName}.
 *
 * <p>Knows no protocol: the packages {@code transport}, {@code gateway} and {@code kafka} apply the decisions.
 */
package io.lograft.broker.budget;
