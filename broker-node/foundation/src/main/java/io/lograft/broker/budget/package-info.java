/**
 * How much of a broker's memory and file descriptors its clients may use, and how they share it. {@link
 * io.lograft.broker.budget.Budgets} has all pools, each a {@link io.lograft.broker.budget.Pool} that no single user can
 * exhaust. {@link io.lograft.broker.budget.MemoryUse} sizes them so that they fit together. In a {@link io.lograft.broker.budget.TenantByteBudget}, requests wait for their share.
 * {@link io.lograft.broker.budget.ConnectionTable} decides which connections stay. Every refusal names a {@link
 * io.lograft.broker.budget.Limit}.
 *
 * <p>Knows no protocol: the packages {@code transport}, {@code gateway} and {@code kafka} apply the decisions.
 */
package io.lograft.broker.budget;
