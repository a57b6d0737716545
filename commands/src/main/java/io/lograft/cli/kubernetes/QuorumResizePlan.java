package io.lograft.cli.kubernetes;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The voters to add and remove so that the metadata quorum fits a resized StatefulSet. A plan depends only on the
 * current voters, so the next run continues an interrupted one. Pure.
 *
 * @param added the brokers that become voters. They come first, so the quorum never has fewer voters than at the end
 * @param removed the voters to remove, in this order
 */
record QuorumResizePlan(List<Integer> added, List<Integer> removed) {
    private static final QuorumResizePlan NONE = new QuorumResizePlan(List.of(), List.of());

    /** Plans to add the brokers with the lowest ids until there are this many voters. It removes none. */
    static QuorumResizePlan toGrow(List<Integer> voters, int wanted) {
        List<Integer> added = IntStream.range(0, wanted)
                .boxed()
                .filter(id -> !voters.contains(id))
                .limit(Math.max(0, wanted - voters.size()))
                .toList();
        return new QuorumResizePlan(added, List.of());
    }

    /**
     * Plans for this many voters among the remaining brokers, or no change if no leaving broker is a voter. Leaving
     * voters are removed last, so that a rerun after an interruption still continues.
     */
    static QuorumResizePlan toShrink(List<Integer> voters, List<Integer> leaving, int wanted) {
        List<Integer> staying =
                voters.stream().filter(id -> !leaving.contains(id)).sorted().toList();
        if (staying.size() == voters.size()) {
            return NONE;
        }
        return new QuorumResizePlan(
                toGrow(staying, wanted).added(),
                Stream.concat(staying.stream().skip(wanted), leaving.stream().filter(voters::contains))
                        .toList());
    }
}
