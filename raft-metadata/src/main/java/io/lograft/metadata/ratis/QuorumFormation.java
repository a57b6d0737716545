package io.lograft.metadata.ratis;

import io.lograft.model.BrokerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Bootstraps the metadata quorum. A voter whose metadata directory is empty uses this class to decide, from the other
 * voters' reports, whether it may start voting. A quorum forms only once, when all configured voters are up and have
 * empty directories.
 *
 * <p>After that, a voter with an empty directory may start only if another voter lists that directory's id among the
 * initial voters. A different id means that the original directory is lost, with its Raft votes and acknowledged
 * entries. The broker then stays out of the quorum until an operator adds it as a new voter.
 *
 * <p>Each voter permanently stores one set of initial voters, so two different sets can never both have a majority.
 */
public final class QuorumFormation {
    /** The prefix of the status message of a voter that waits for the others to form a new quorum. */
    public static final String FORMING = "the quorum forms once all voters are up";

    /** The prefix of the status message of a first broker that will not form a cluster alone. */
    public static final String AWAITS_SECOND = "waiting for a second broker of metadata.bootstrap.servers";

    /**
     * A voter's report about itself.
     *
     * @param formation empty until it has formed or joined a quorum
     * @param voters the present members as far as it knows; empty where it knows nothing
     */
    public record Report(Voter self, List<Voter> formation, List<Voter> voters) {}

    /** The next step of the formation. */
    public sealed interface Outcome {
        /** Ask again: {@code reason} says which voters are missing. */
        record Waiting(String reason) implements Outcome {}

        /** Start with these voters. */
        record Formed(List<Voter> voters) implements Outcome {}

        /** Do not vote with this directory; {@code reason} says why, and what an operator can do. */
        record Outside(String reason) implements Outcome {}
    }

    private QuorumFormation() {}

    /**
     * Reads the voters that a quorum was formed of, in any order; throws IllegalArgumentException where they are none,
     * or one broker is among them twice.
     */
    public static List<Voter> parse(List<String> texts) {
        List<Voter> voters = Voter.sorted(texts.stream().map(Voter::parse).toList());
        if (voters.isEmpty()) {
            throw new IllegalArgumentException("a quorum is formed of at least one voter");
        }
        for (int i = 1; i < voters.size(); i++) {
            BrokerId broker = voters.get(i).address().broker();
            if (broker.equals(voters.get(i - 1).address().broker())) {
                throw new IllegalArgumentException("broker " + broker + " is named twice in a formation");
            }
        }
        return voters;
    }

    /**
     * Decides whether this voter starts, waits or stays out. Pure.
     *
     * @param configured the voters in the local configuration, including this one
     * @param reports the other voters' responses so far
     */
    public static Outcome decide(Voter self, List<VoterAddress> configured, Map<BrokerId, Report> reports) {
        for (Report report : reports.values().stream()
                .sorted(Comparator.comparing(r -> r.self().address().broker()))
                .toList()) {
            if (!report.formation().isEmpty()) {
                return join(self, report);
            }
        }
        List<Voter> voters = new ArrayList<>(List.of(self));
        List<BrokerId> missing = new ArrayList<>();
        for (VoterAddress address : configured) {
            if (address.broker().equals(self.address().broker())) {
                continue;
            }
            Report report = reports.get(address.broker());
            if (report == null) {
                missing.add(address.broker());
            } else {
                voters.add(new Voter(address, report.self().directoryId()));
            }
        }
        return missing.isEmpty()
                ? new Outcome.Formed(Voter.sorted(voters))
                : new Outcome.Waiting(FORMING + "; no answer yet from " + missing);
    }

    private static Outcome join(Voter self, Report report) {
        if (report.formation().stream().anyMatch(self::isSameMember)) {
            return new Outcome.Formed(report.formation());
        }
        BrokerId broker = self.address().broker();
        BrokerId reporter = report.self().address().broker();
        List<Voter> known = report.voters().isEmpty() ? report.formation() : report.voters();
        for (Voter voter : known) {
            if (voter.address().broker().equals(broker)) {
                return new Outcome.Outside("broker " + broker + " votes under directory " + voter.directoryId()
                        + ", says voter " + reporter + ", but its metadata directory is new, " + self.directoryId()
                        + ": the votes in the old directory are lost. " + replacementAdvice(broker));
            }
        }
        return new Outcome.Outside("broker " + broker + " is not one of the voters, says voter " + reporter
                + "; to make it one: lograft metadata add-voter " + broker);
    }

    /** The operator's instructions for a voter that has lost its directory. */
    public static String replacementAdvice(BrokerId broker) {
        return "To replace it: lograft metadata replace-voter " + broker;
    }
}
