package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The last step of a failover, which sets the {@linkplain FailoverGroupsAtRisk groups at risk} to the first record. It
 * replaces no offset that was committed in this cluster, so a repeated command is harmless. A group with such an offset
 * stays at risk unless it is at the first record. Owned by: the change-over's task.
 */
public record FailoverGroupRewind(ChangeOverActions actions, ChangeOverRequest request) {
    private static final long RETRY_MS = 10_000;

    /** {@code safeGroups} are the groups at risk that are rewound, or need not be. */
    public record Result(Set<String> safeGroups, List<String> notes) {}

    /** Returns what a failover of these topics would do if no group had members. */
    public static Result plan(ClusterImage image, String mirror, Set<String> topics, MirrorLocalOffsets groups) {
        return result(
                groups.rewinds(image, mirror, topics),
                groups.movedGroupsAtRisk(image, mirror, topics),
                "would start",
                List.of());
    }

    /**
     * Rewinds the groups that have no members. The others, and those without a coordinator, get a note.
     *
     * @param madeWritable the topics of this run. In those of an earlier one, a rewound group has read on since. A repeated
     *     command has none, and checks all.
     * @param reader reads the offsets again, because a coordinator ignores the rewind of a group that has committed meanwhile.
     *     It returns empty if that fails
     */
    Result run(MirrorLocalOffsets groups, Set<String> madeWritable, Supplier<Optional<MirrorLocalOffsets>> reader) {
        ClusterImage image = actions.image();
        Set<String> topics = request.topicsIn(image, link -> link.state() == TopicLink.State.FAILED_OVER);
        long endMs = actions.nowMs() + RETRY_MS;
        SortedMap<String, SortedMap<TopicPartition, Long>> done = new TreeMap<>();
        List<String> refusals = new ArrayList<>();
        groups.rewinds(image, request.mirror(), topics).forEach((group, offsets) -> {
            try {
                if (!offsets.isEmpty()) {
                    commit(group, offsets, endMs);
                }
                done.put(group, offsets);
            } catch (RequestFailedException refused) {
                refusals.add("group " + TopicNameAndConfigValidator.abbreviate(group) + " is NOT rewound: "
                        + refused.getMessage());
            }
        });
        Set<String> checked = madeWritable.isEmpty() ? topics : madeWritable;
        SortedSet<String> moved = groups.movedGroupsAtRisk(image, request.mirror(), checked);
        List<String> sent = done.keySet().stream()
                .filter(group -> !done.get(group).isEmpty())
                .toList();
        Optional<MirrorLocalOffsets> reread = sent.isEmpty() ? Optional.of(groups) : reader.get();
        if (reread.isPresent()) {
            MirrorLocalOffsets after = reread.get();
            moved.addAll(after.movedGroupsAtRisk(image, request.mirror(), checked));
            // A commit in an open transaction does not show yet, but has kept the rewind from being stored.
            after.rewinds(image, request.mirror(), topics).forEach((group, offsets) -> {
                if (!offsets.isEmpty() && done.containsKey(group)) {
                    moved.add(group);
                }
            });
        } else {
            done.values().removeIf(offsets -> !offsets.isEmpty());
            MirrorLocalOffsets.noteOn(
                            sent, "these groups may NOT be rewound, because their offsets could not be read again")
                    .ifPresent(refusals::add);
        }
        return result(done, moved, "start", refusals);
    }

    private void commit(String group, SortedMap<TopicPartition, Long> offsets, long endMs) {
        while (true) {
            try {
                actions.rewind(group, offsets);
                return;
            } catch (RequestFailedException failure) {
                if (!ChangeOverRetries.mayPass(failure.code()) || actions.nowMs() >= endMs) {
                    throw failure;
                }
                actions.sleep(ChangeOverRetries.POLL_MS);
            }
        }
    }

    private static Result result(
            Map<String, SortedMap<TopicPartition, Long>> rewinds,
            Set<String> moved,
            String verb,
            List<String> refusals) {
        List<String> notes = new ArrayList<>();
        MirrorLocalOffsets.noteOn(
                        rewinds.keySet().stream()
                                .filter(group -> !rewinds.get(group).isEmpty() && !moved.contains(group))
                                .toList(),
                        "these groups " + verb + " again at the first record, because their offsets were not copied,"
                                + " or are ahead of the copied results")
                .ifPresent(notes::add);
        MirrorLocalOffsets.noteOn(
                        moved,
                        "these groups have committed here, so they have skipped records unless they were rewound before that")
                .ifPresent(notes::add);
        notes.addAll(refusals);
        Set<String> safe = new TreeSet<>(rewinds.keySet());
        safe.removeAll(moved);
        return new Result(safe, notes);
    }
}
