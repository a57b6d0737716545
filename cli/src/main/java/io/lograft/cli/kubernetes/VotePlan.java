package io.lograft.cli.kubernetes;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The changes that fit the metadata quorum to a StatefulSet. A plan follows from the present voters alone, so one that was
 * interrupted is continued by the next. Pure.
 *
 * @param added the brokers that get a vote. They come first, so the quorum never has fewer voters than in the end
 * @param removed the brokers that lose theirs, in this order
 */
record VotePlan(List<Integer> added, List<Integer> removed) {
    private static final VotePlan NONE = new VotePlan(List.of(), List.of());

    /** Gives votes to the lowest brokers until there are so many voters. It takes no vote away. */
    static VotePlan toGrow(List<Integer> voters, int wanted) {
        List<Integer> added = IntStream.range(0, wanted)
                .boxed()
                .filter(id -> !voters.contains(id))
                .limit(Math.max(0, wanted - voters.size()))
                .toList();
        return new VotePlan(added, List.of());
    }

    /**
     * Leaves so many voters among the brokers that stay. If no leaving broker votes, the quorum stays as it is. Those brokers
     * lose their votes last, so that the next plan still finds a reason to go on.
     */
    static VotePlan toShrink(List<Integer> voters, List<Integer> leaving, int wanted) {
        List<Integer> staying =
                voters.stream().filter(id -> !leaving.contains(id)).sorted().toList();
        if (staying.size() == voters.size()) {
            return NONE;
        }
        return new VotePlan(
                toGrow(staying, wanted).added(),
                Stream.concat(staying.stream().skip(wanted), leaving.stream().filter(voters::contains))
                        .toList());
    }
}
