/**
 * Topic policies: an operator's rules for the names, partitions, replicas and settings of topics.
 *
 * <p>{@link io.lograft.broker.service.policy.TopicPolicyGuard} checks a client's change before it goes to the
 * controller. Voters never apply a policy, so the metadata log replays identically under any rules. Changes made by the
 * brokers bypass the guard: internal topics, mirrors, restores and healing.
 * {@link io.lograft.broker.service.policy.TopicPolicy} and
 * {@link io.lograft.broker.service.policy.TopicPolicySettingRule} are pure.
 */
package io.lograft.broker.service.policy;
