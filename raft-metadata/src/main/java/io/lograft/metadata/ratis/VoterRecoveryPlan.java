package io.lograft.metadata.ratis;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * What a voter starts with, decided from a {@link VoterSurvey} by one rule: <b>its state is the newest intact store or
 * checkpoint, and the intact entries that follow it without a gap.</b> A store has only committed entries, so it
 * overrules the log. Pure.
 *
 * @param base the position of that store or checkpoint
 * @param isBaseInStore the live store is the base; otherwise the checkpoint is, or the empty state
 * @param entries those that follow the base
 * @param keepsLogFiles the log's files are whole but for a torn end, and lead from the base to these entries
 * @param needsCheckpoint Ratis could not start from the newest intact checkpoint, because the log begins after it
 * @param reachedIndex the highest index of which the files have a trace
 */
record VoterRecoveryPlan(
        MetadataStore.Position base,
        boolean isBaseInStore,
        List<RaftLogFile.Entry> entries,
        boolean keepsLogFiles,
        boolean needsCheckpoint,
        long reachedIndex) {

    static VoterRecoveryPlan of(VoterSurvey survey) {
        MetadataStore.Position checkpoint =
                survey.checkpoint().map(found -> found.header().position()).orElse(MetadataStore.Position.START);
        Optional<MetadataStore.Position> store = survey.store()
                .map(MetadataStore.Header::position)
                // No checkpoint can be made of the first entry alone.
                .filter(position -> position.index() >= Math.max(1, checkpoint.index()));
        MetadataStore.Position base = store.orElse(checkpoint);

        NavigableMap<Long, RaftLogFile.Entry> intact = new TreeMap<>();
        survey.log().stream()
                .flatMap(file -> file.entries().stream())
                .forEach(entry ->
                        intact.merge(entry.index(), entry, (one, other) -> one.term() >= other.term() ? one : other));
        boolean agrees =
                !intact.containsKey(base.index()) || intact.get(base.index()).term() == base.term();
        List<RaftLogFile.Entry> entries = agrees ? following(base, intact) : List.of();

        boolean keepsLogFiles = agrees
                && !intact.isEmpty()
                && isWhole(survey.log())
                && intact.firstKey() <= base.index() + 1
                && survey.log().getLast().reachedIndex() == base.index() + entries.size();
        long firstIndex = keepsLogFiles ? intact.firstKey() : base.index() + 1;
        long reachedIndex = LongStream.concat(
                        survey.log().stream().mapToLong(file -> file.reachedIndexAfterApplying(base.index())),
                        survey.damagedCheckpoints().stream().mapToLong(CheckpointFolder::index))
                .reduce(base.index(), Math::max);
        return new VoterRecoveryPlan(
                base, store.isPresent(), entries, keepsLogFiles, checkpoint.index() < firstIndex - 1, reachedIndex);
    }

    private static List<RaftLogFile.Entry> following(
            MetadataStore.Position base, NavigableMap<Long, RaftLogFile.Entry> intact) {
        List<RaftLogFile.Entry> entries = new ArrayList<>();
        long term = base.term();
        for (RaftLogFile.Entry entry : intact.tailMap(base.index(), false).values()) {
            if (entry.index() != base.index() + 1 + entries.size() || entry.term() < term) {
                break;
            }
            entries.add(entry);
            term = entry.term();
        }
        return entries;
    }

    /** Returns true if each file is intact and begins where the one before ends, and if only the last is open. */
    private static boolean isWhole(List<RaftLogFile> log) {
        for (int i = 0; i < log.size(); i++) {
            RaftLogFile file = log.get(i);
            boolean isLast = i == log.size() - 1;
            if (file.condition() == RaftLogFile.Condition.DAMAGED
                    || (!isLast
                            && (file.isOpen()
                                    || file.lastIndex() + 1 != log.get(i + 1).firstIndex()))) {
                return false;
            }
        }
        return true;
    }

    long lastIndex() {
        return base.index() + entries.size();
    }

    long lastTerm() {
        return entries.isEmpty() ? base.term() : entries.getLast().term();
    }

    /** Returns true if the voter had entries that it starts without. Those of an unfinished write do not count. */
    boolean hasLostEntries() {
        return reachedIndex > lastIndex();
    }
}
