package io.lograft.broker.report;

import static io.lograft.broker.report.ObservationRule.UNSERVED_MIN;

import io.lograft.client.ClusterHealth.Observation;
import io.lograft.model.Amount;
import io.lograft.model.Problem;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Turns what the brokers observe into findings, once it has lasted too long: requests that fail or wait, limits that refuse,
 * and background tasks that fall behind. It needs no known cause. Pure.
 */
final class ObservationFindings {
    private static final String SEE_LOG = "see that broker's log";

    /** The observations that one sentence sums up. */
    private record Place(Problem kind, int brokerId, String subject) {}

    private final List<FindingRules> options;

    ObservationFindings(List<FindingRules> options) {
        this.options = options;
    }

    /** Empty for a kind that this version does not expect from a broker. */
    private Optional<ObservationRule> ruleOf(Problem kind) {
        return ruleOfCore(kind)
                .or(() -> options.stream()
                        .flatMap(option -> option.ruleOf(kind).stream())
                        .findFirst());
    }

    private static Optional<ObservationRule> ruleOfCore(Problem kind) {
        return Optional.ofNullable(
                switch (kind) {
                    case WRITES_FAILING, READS_FAILING, GROUPS_FAILING, TRANSACTIONS_FAILING, REQUESTS_FAILING ->
                        ObservationRule.UNSERVED;
                    case LEADER_NOT_SERVING -> new ObservationRule(UNSERVED_MIN, "are refused", SEE_LOG);
                    case REMOTE_OBJECT_LOST ->
                        new ObservationRule(
                                Duration.ZERO,
                                "need an object that remote storage has lost",
                                "run \"lograft storage verify\"");
                    case BROKER_SILENT ->
                        new ObservationRule(
                                UNSERVED_MIN, "gets no answer", "see that broker's /healthz, and check the network");
                    case PRODUCERS_REFUSED ->
                        new ObservationRule(
                                Duration.ZERO,
                                "are refused",
                                "raise max.producer.states or the heap, or fix the client that the broker's log names");
                    case LIMIT_REFUSING ->
                        new ObservationRule(
                                UNSERVED_MIN,
                                "keeps refusing clients",
                                "raise that limit or the heap, or fix the client that the broker's log names");
                    // After a jump, a broker distrusts its clock for 10 minutes.
                    case RETENTION_BEHIND ->
                        new ObservationRule(Duration.ofMinutes(15), "retention", "is %s behind", "");
                    case COMPACTION_BEHIND -> new ObservationRule(Duration.ofHours(1), "is %s behind", SEE_LOG);
                    case SCRUB_BEHIND ->
                        new ObservationRule(Duration.ofHours(1), "is %s behind", "raise log.scrub.bytes.per.second");
                    case SETTINGS_CONFLICT ->
                        new ObservationRule(
                                Duration.ofMinutes(1),
                                "compaction",
                                "cannot reach the records in remote storage",
                                "give the topic cleanup.policy=delete; until then it keeps all tombstones, and no retention applies");
                    case SECURITY -> new ObservationRule(Duration.ZERO, "", "");
                    case FILES_DIFFER ->
                        new ObservationRule(
                                Duration.ZERO,
                                "",
                                "make the files equal, or run \"lograft broker config --set KEY=VALUE\"");
                    default -> null;
                });
    }

    List<Finding> of(List<Observation> observations, Instant now) {
        Map<Place, List<Observation>> byPlace = observations.stream()
                .filter(one -> ruleOf(one.kind())
                        .filter(rule -> one.duration().compareTo(rule.durationMin()) >= 0)
                        .isPresent())
                .sorted(Comparator.comparing(Observation::kind)
                        .thenComparingInt(Observation::brokerId)
                        .thenComparing(Observation::duration, Comparator.reverseOrder()))
                .collect(Collectors.groupingBy(
                        one -> new Place(
                                one.kind(), one.brokerId(), one.kind() == Problem.LIMIT_REFUSING ? one.subject() : ""),
                        LinkedHashMap::new,
                        Collectors.toList()));
        List<Finding> findings = new ArrayList<>();
        for (List<Observation> alike : byPlace.values()) {
            findings.add(summary(alike, now));
            alike.forEach(one -> one.partition().ifPresent(partition -> findings.add(detail(one, partition, now))));
        }
        return findings;
    }

    /** Describes the observation that has lasted longest, and names the partitions of all. */
    private Finding summary(List<Observation> alike, Instant now) {
        Observation first = alike.getFirst();
        List<Integer> broker = List.of(first.brokerId());
        if (first.kind() == Problem.SECURITY || first.kind() == Problem.FILES_DIFFER) {
            // A user who may not describe the cluster gets no cause.
            String cause = first.cause().isEmpty() ? "its settings need attention" : first.cause();
            return Finding.ofBrokers(first.kind(), broker, "broker " + first.brokerId() + ": " + cause)
                    .withAdvice(ruleOf(first.kind()).orElseThrow().advice());
        }
        List<TopicPartition> partitions = alike.stream()
                .flatMap(one -> one.partition().stream())
                .distinct()
                .toList();
        String names = partitions.isEmpty() ? "" : " (" + Amount.some(partitions) + ")";
        String others =
                partitions.isEmpty() && alike.size() > 1 ? " (and " + (alike.size() - 1) + " more of this kind)" : "";
        return Finding.ofBrokers(first.kind(), broker, what(first) + names)
                .withSince(Optional.of(now.minus(first.duration())))
                .withDetail(cause(first) + others)
                .withAdvice(ruleOf(first.kind()).orElseThrow().advice());
    }

    private Finding detail(Observation one, TopicPartition partition, Instant now) {
        Finding explained = new Finding(
                (one.kind().isNote() ? "has a delay: " : "has a problem: ") + what(one),
                ruleOf(one.kind()).orElseThrow().advice());
        return Finding.ofPartition(one.kind(), partition, explained)
                .at(one.brokerId())
                .withSince(Optional.of(now.minus(one.duration())))
                .withDetail(cause(one));
    }

    private String what(Observation one) {
        String verb = ruleOf(one.kind())
                .orElseThrow()
                .verb()
                .replace("%s", Amount.ofSeconds(one.duration().toSeconds()));
        String preposition = switch (one.kind()) {
            case BROKER_SILENT -> " from";
            case PRODUCERS_REFUSED -> " by";
            default -> " at";
        };
        return subject(one) + " " + verb + preposition + " broker " + one.brokerId();
    }

    /** A user who may not describe the cluster gets no subject. */
    private String subject(Observation one) {
        if (one.subject().isEmpty()) {
            return ruleOf(one.kind()).orElseThrow().subject();
        }
        return one.kind() == Problem.LIMIT_REFUSING ? "the limit " + one.subject() : one.subject();
    }

    private static String cause(Observation one) {
        return one.cause().isEmpty() ? "" : ": " + one.cause();
    }
}
