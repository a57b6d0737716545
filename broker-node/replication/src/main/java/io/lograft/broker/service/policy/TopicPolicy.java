package io.lograft.broker.service.policy;

import static io.lograft.metadata.setting.TopicPolicySettingTable.PARTITIONS_MAX;
import static io.lograft.metadata.setting.TopicPolicySettingTable.PARTITIONS_MIN;
import static io.lograft.metadata.setting.TopicPolicySettingTable.REPLICAS_MAX;
import static io.lograft.metadata.setting.TopicPolicySettingTable.REPLICAS_MIN;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.lograft.broker.service.policy.TopicPolicySettingRule.Source;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.TopicPolicySettingTable;
import io.lograft.model.Amount;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * An operator's rules for topic names, partition counts, replica counts and settings. Each check returns the violations
 * for one property of a topic. Pure.
 */
public final class TopicPolicy {
    // RE2 takes linear time, so no topic name can keep a network thread busy.
    private static final Setting<Pattern> NAME = TopicPolicySettingTable.NAME_PATTERN.readAs(TopicPolicy::pattern);
    private static final Setting<Pattern> EXEMPT = TopicPolicySettingTable.EXEMPT_PATTERN.readAs(TopicPolicy::pattern);
    private static final Setting<Pattern> RESERVED =
            TopicPolicySettingTable.RESERVE_DELETED_PATTERN.readAs(TopicPolicy::pattern);
    private static final Setting<List<TopicPolicySettingRule>> RULES =
            TopicPolicySettingTable.SETTINGS.readAs(text -> TopicPolicySettingRule.parseAll(text, Source.STORED));
    private static final Setting<List<TopicPolicySettingRule>> NEW_RULES =
            TopicPolicySettingTable.SETTINGS.readAs(text -> TopicPolicySettingRule.parseAll(text, Source.USER));

    /** All settings of a policy. Their {@code read} refuses a wrong pattern or rule, which the quorum does not. */
    public static final List<Setting<?>> SETTINGS =
            List.of(NAME, PARTITIONS_MIN, PARTITIONS_MAX, REPLICAS_MIN, REPLICAS_MAX, NEW_RULES, RESERVED, EXEMPT);

    /**
     * A rule that is broken.
     *
     * @param rule the key of the policy's setting
     * @param allowed the part of that setting's value that is broken
     * @param found what the topic has, such as "12 partitions"
     */
    public record Violation(String rule, String allowed, String found) {}

    private final Map<String, String> written;
    private final Optional<Pattern> name;
    private final Optional<Pattern> exempt;
    private final Optional<Pattern> reserved;
    private final List<TopicPolicySettingRule> rules;

    /** Parses a policy from the values of those {@link #SETTINGS} that are set, by key. */
    TopicPolicy(Map<String, String> written) {
        this.written = Map.copyOf(written);
        this.name = value(NAME);
        this.exempt = value(EXEMPT);
        this.reserved = value(RESERVED);
        this.rules = value(RULES).orElse(List.of());
    }

    /**
     * Returns the rule that a topic would break with this many partitions. It is for clients, because no request
     * validates new partitions without adding them.
     *
     * @param brokerSettings the brokers' values by key, without empty ones
     */
    public static Optional<Violation> violationOfGrowth(
            Map<String, String> brokerSettings, String topic, int partitionCount) {
        TopicPolicy policy = new TopicPolicy(brokerSettings);
        return policy.appliesTo(topic) ? policy.ofGrowth(partitionCount).findFirst() : Optional.empty();
    }

    private static Pattern pattern(String text) {
        try {
            return Pattern.compile(text);
        } catch (PatternSyntaxException wrong) {
            throw new IllegalArgumentException(wrong.getDescription(), wrong);
        }
    }

    private <T> Optional<T> value(Setting<T> setting) {
        return Optional.ofNullable(written.get(setting.key())).map(setting::read);
    }

    boolean isWrittenAs(Map<String, String> values) {
        return written.equals(values);
    }

    boolean appliesTo(String topic) {
        return !written.isEmpty()
                && exempt.filter(pattern -> pattern.matches(topic)).isEmpty();
    }

    /** Returns true if a deleted topic of this name keeps the name while it can be restored. */
    boolean reserves(String topic) {
        return reserved.filter(pattern -> pattern.matches(topic)).isPresent();
    }

    Stream<Violation> ofName(String topic) {
        return name.stream()
                .filter(pattern -> !pattern.matches(topic))
                .map(pattern -> new Violation(NAME.key(), pattern.pattern(), "the name " + topic));
    }

    Stream<Violation> ofPartitions(int count) {
        return Stream.concat(bound(PARTITIONS_MIN, min -> count < min, count, "partition"), ofGrowth(count));
    }

    /** Checks only the maximum partition count, so that a topic may grow towards the minimum in steps. */
    Stream<Violation> ofGrowth(int partitionCount) {
        return bound(PARTITIONS_MAX, max -> partitionCount > max, partitionCount, "partition");
    }

    Stream<Violation> ofReplicas(int fewest, int most) {
        return Stream.concat(
                bound(REPLICAS_MIN, min -> fewest < min, fewest, "replica"),
                bound(REPLICAS_MAX, max -> most > max, most, "replica"));
    }

    /** A partition that breaks a rule already may still move, as long as its number of replicas gets no worse. */
    Stream<Violation> ofReassignment(int before, int after) {
        return Stream.concat(
                bound(REPLICAS_MIN, min -> after < Math.min(min, before), after, "replica"),
                bound(REPLICAS_MAX, max -> after > Math.max(max, before), after, "replica"));
    }

    private Stream<Violation> bound(Setting<Integer> setting, IntPredicate isBroken, int count, String noun) {
        return value(setting).stream()
                .filter(isBroken::test)
                .map(limit -> new Violation(setting.key(), limit.toString(), Amount.of(count, noun)));
    }

    /** Checks a topic's settings. {@code values} returns each effective plain value, or empty to skip that setting. */
    Stream<Violation> ofSettings(Function<Setting<?>, Optional<String>> values) {
        return rules.stream()
                .flatMap(rule -> values.apply(rule.setting()).stream()
                        .filter(rule.allows().negate())
                        .map(value -> new Violation(
                                RULES.key(), rule.text(), rule.setting().topicKey() + "=" + value)));
    }
}
