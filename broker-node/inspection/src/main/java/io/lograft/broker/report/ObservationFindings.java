package io.lograft.broker.report;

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
    /** Longer than a failover takes, and short enough for the gauge to show it before a client has waited for 30 seconds. */
    private static final Duration UNSERVED_MIN = Duration.ofSeconds(15);

    private static final String SEE_LOG = "see that broker's log";

    /**
     * How one kind of observation is judged.
     *
     * @param verb says what is wrong with the observation's subject; {@code %s} stands for its duration
     */
    private record Rule(Duration durationMin, String verb, String advice) {}

    /** The observations that one sentence sums up. */
    private record Place(Problem kind, int brokerId, String subject) {}

    private ObservationFindings() {}

    /** Empty for a kind that this version does not expect from a broker. */
    private static Optional<Rule> ruleOf(Problem kind) {
        return Optional.ofNullable(
                switch (kind) {
                    case WRITES_FAILING,
                            READS_FAILING,
                            GROUPS_FAILING,
                            TRANSACTIONS_FAILING,
                            QUEUES_FAILING,
                            REQUESTS_FAILING -> new Rule(UNSERVED_MIN, "are not served", "");
                    case LEADER_NOT_SERVING -> new Rule(UNSERVED_MIN, "are refused", SEE_LOG);
                    case REMOTE_OBJECT_LOST ->
                        new Rule(
                                Duration.ZERO,
                                "need an object that remote storage has lost",
                                "run \"lograft storage verify\"");
                    case BROKER_SILENT ->
                        new Rule(UNSERVED_MIN, "gets no answer", "see that broker's /healthz, and check the network");
                    case PRODUCERS_REFUSED ->
                        new Rule(
                                Duration.ZERO,
                                "are refused",
                                "raise max.producer.states or the heap, or fix the client that the broker's log names");
                    case LIMIT_REFUSING ->
                        new Rule(
                                UNSERVED_MIN,
                                "keeps refusing clients",
                                "raise that limit or the heap, or fix the client that the broker's log names");
                    // After a jump, a broker distrusts its clock for 10 minutes.
                    case RETENTION_BEHIND -> new Rule(Duration.ofMinutes(15), "is %s behind", "");
                    case COMPACTION_BEHIND -> new Rule(Duration.ofHours(1), "is %s behind", SEE_LOG);
                    case SCRUB_BEHIND ->
                        new Rule(Duration.ofHours(1), "is %s behind", "raise log.scrub.bytes.per.second");
                    case MIRROR_BEHIND -> new Rule(Duration.ofMinutes(5), "is %s behind", "");
                    case MIRROR_STALLED ->
                        new Rule(Duration.ofMinutes(5), "makes no progress", "run \"lograft mirror describe\"");
                    case MIRROR_FAILED -> new Rule(Duration.ZERO, "has failed", "run \"lograft mirror describe\"");
                    case SETTINGS_CONFLICT ->
                        new Rule(
                                Duration.ofMinutes(1),
                                "cannot reach the records in remote storage",
                                "give the topic cleanup.policy=delete; until then it keeps all tombstones, and no retention applies");
                    case SECURITY -> new Rule(Duration.ZERO, "", "");
                    case FILES_DIFFER ->
                        new Rule(
                                Duration.ZERO,
                                "",
                                "make the files equal, or run \"lograft broker config --set KEY=VALUE\"");
                    default -> null;
                });
    }

    static List<Finding> of(List<Observation> observations, Instant now) {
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
    private static Finding summary(List<Observation> alike, Instant now) {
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

    private static Finding detail(Observation one, TopicPartition partition, Instant now) {
        Finding explained = new Finding(
                (one.kind().isNote() ? "has a delay: " : "has a problem: ") + what(one),
                ruleOf(one.kind()).orElseThrow().advice());
        return Finding.ofPartition(one.kind(), partition, explained)
                .at(one.brokerId())
                .withSince(Optional.of(now.minus(one.duration())))
                .withDetail(cause(one));
    }

    private static String what(Observation one) {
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
    private static String subject(Observation one) {
        if (one.subject().isEmpty()) {
            return switch (one.kind()) {
                case RETENTION_BEHIND -> "retention";
                case SETTINGS_CONFLICT -> "compaction";
                case MIRROR_BEHIND, MIRROR_STALLED, MIRROR_FAILED -> "its mirror";
                default -> "requests";
            };
        }
        return one.kind() == Problem.LIMIT_REFUSING ? "the limit " + one.subject() : one.subject();
    }

    private static String cause(Observation one) {
        return one.cause().isEmpty() ? "" : ": " + one.cause();
    }
}
