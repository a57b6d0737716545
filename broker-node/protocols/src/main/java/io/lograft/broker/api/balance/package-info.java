/**
 * The gRPC API of healing and balancing. {@link io.lograft.broker.api.balance.BalanceServiceApi} turns operators'
 * changes into metadata commands, and forwards their queries to the controller.
 * {@link io.lograft.broker.api.balance.BalancerDiskReporter} builds and parses the brokers' disk usage reports. The
 * decisions are made in {@code io.lograft.broker.balance}.
 */
package io.lograft.broker.api.balance;
