/**
 * The gRPC front of healing and balancing. {@link io.lograft.broker.api.balance.BalanceServiceApi} turns operators' orders
 * into commands, and passes their questions on to the controller. {@link io.lograft.broker.api.balance.DiskReports} is
 * both ends of what brokers tell the controller of their disks. The decisions are in {@code io.lograft.broker.balance}.
 */
package io.lograft.broker.api.balance;
