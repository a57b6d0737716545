package io.lograft.broker.report;

import io.lograft.client.Admin;
import io.lograft.client.LograftException;
import io.lograft.client.TopicDescription;
import io.lograft.client.TransactionDescription;
import io.lograft.client.TransactionDescription.InGroup;
import io.lograft.client.TransactionDescription.InPartition;
import io.lograft.client.group.GroupDescription;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Finds the open transactions that block the consumers of a partition or group, by querying leaders and coordinators.
 * {@link TransactionFindings} words the results as findings: diagnoses shown to operators. The cluster may be
 * unhealthy, so a failed query becomes another finding instead of an exception. Each instance is used once.
 */
final class TransactionFindingsCollector {
    private final Admin admin;
    private final List<Finding> findings = new ArrayList<>();

    TransactionFindingsCollector(Admin admin) {
        this.admin = admin;
    }

    List<Finding> aboutPartition(String topic, TopicDescription.Partition partition) {
        if (!ClusterJson.isHeldBack(partition)) {
            return findings;
        }
        TopicDescription.Log log = partition.log().orElseThrow();
        long heldBack = log.highWatermark() - Math.max(log.lastStableOffset(), log.logStart());
        List<InPartition> open = openIn(new TopicPartition(topic, partition.number()));
        if (!open.isEmpty()) {
            TransactionFindings words = new TransactionFindings(Instant.now());
            findings.addFirst(words.ofPartition(open.getFirst(), open.size(), heldBack, known(open.getFirst())));
        }
        return findings;
    }

    /** Names only transactions that have been open for {@code ageMin} at least. */
    List<Finding> aboutGroup(GroupDescription group, Duration ageMin) {
        Map<Long, InPartition> byProducer = new LinkedHashMap<>();
        Map<Long, List<TopicPartition>> partitions = new HashMap<>();
        for (TopicPartition partition : heldBack(group)) {
            openIn(partition).stream()
                    .limit(1)
                    .filter(open -> open.age().compareTo(ageMin) >= 0)
                    .forEach(open -> {
                        byProducer.putIfAbsent(open.producerId(), open);
                        partitions
                                .computeIfAbsent(open.producerId(), first -> new ArrayList<>())
                                .add(partition);
                    });
        }
        TransactionFindings words = new TransactionFindings(Instant.now());
        byProducer.forEach(
                (producer, open) -> findings.add(words.ofGroup(partitions.get(producer), open, known(open))));

        List<InGroup> pending = tryQuery(() -> admin.transactions().pendingIn(group.groupId())).stream()
                .filter(offsets ->
                        ageMin.isZero() || offsets.since().plus(ageMin).isBefore(words.now()))
                .toList();
        List<TransactionDescription> open = pending.isEmpty() ? List.of() : tryQuery(admin.transactions()::listOpen);
        pending.forEach(offsets -> findings.add(words.ofPending(
                offsets,
                open.stream()
                        .filter(one -> one.producerId() == offsets.producerId())
                        .findFirst())));
        return findings;
    }

    private List<TopicPartition> heldBack(GroupDescription group) {
        Set<TopicPartition> led = group.partitions().stream()
                .filter(partition -> partition.logEnd().isPresent())
                .map(GroupDescription.Partition::topicPartition)
                .collect(Collectors.toSet());
        return led.stream()
                .map(TopicPartition::topic)
                .distinct()
                .flatMap(name -> tryQuery(() -> List.of(admin.describeTopic(name))).stream())
                .flatMap(topic -> topic.partitions().stream()
                        .filter(ClusterJson::isHeldBack)
                        .map(partition -> new TopicPartition(topic.name(), partition.number())))
                .filter(led::contains)
                .sorted()
                .toList();
    }

    private List<InPartition> openIn(TopicPartition partition) {
        return tryQuery(() -> admin.transactions().openIn(partition));
    }

    private Optional<TransactionDescription> known(InPartition open) {
        return open.transactionalId()
                .flatMap(id -> tryQuery(() -> List.of(admin.transactions().describe(id))).stream()
                        .findFirst());
    }

    private <T> List<T> tryQuery(Supplier<List<T>> query) {
        try {
            return query.get();
        } catch (LograftException failed) {
            Finding finding = new Finding(
                    "cannot be fully checked for open transactions: " + failed.getMessage(), "lograft cluster health");
            if (!findings.contains(finding)) {
                findings.add(finding);
            }
            return List.of();
        }
    }
}
