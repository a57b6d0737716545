/**
 * Topic policies: the rules for names, partitions, replicas and settings that an operator sets for a cluster.
 *
 * <p>{@link io.lograft.broker.service.policy.PolicyGuard} judges a client's change before it goes to the controller.
 * Voters never apply a policy, so a log replays alike whatever the rules were. The brokers' own changes do not pass the
 * guard: internal topics, mirrors, restores and healing. {@link io.lograft.broker.service.policy.TopicPolicy} and
 * {@link io.lograft.broker.service.policy.SettingRule} are pure.
 */
package io.lograft.broker.service.policy;
