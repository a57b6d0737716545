package io.lograft.broker.sim.combined;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Two groups that read the orders. One commits leader epochs, and is a stage without transactions. The other writes
 * nothing, and commits no epochs, as tools and mirrors do.
 */
final class GroupConsumers implements CombinedPart {
    static final String WITH_EPOCHS = "billing";
    static final String WITHOUT_EPOCHS = "tools";

    private final SimWorld world;
    private final StageResults results;
    private final List<Member> members = List.of(new Member(WITH_EPOCHS), new Member(WITHOUT_EPOCHS));
    private boolean isEnding;

    GroupConsumers(CombinedRun run) {
        this.world = run.world();
        this.results = new StageResults(run, WITH_EPOCHS);
    }

    @Override
    public void begin(CombinedCluster cluster) {
        members.forEach(member -> member.begin(cluster));
    }

    @Override
    public Optional<SimulationFailure> unrest() {
        if (!isEnding) {
            isEnding = true;
            members.forEach(member -> member.restarts = true);
        }
        return members.stream()
                .filter(member -> member.restarts || !member.reader.isAtEnd())
                .findFirst()
                .map(member -> Invariant.NOTHING_HANGS.broken(member.group + " does not reach the end"));
    }

    private final class Member {
        private final String group;
        private final BitSet processed = new BitSet();
        private CombinedCluster cluster;
        private GroupReader reader;
        private PlainProducer producer;
        private boolean restarts;

        Member(String group) {
            this.group = group;
        }

        void begin(CombinedCluster in) {
            cluster = in;
            producer = new PlainProducer(cluster);
            reader = new GroupReader(
                    cluster,
                    group,
                    CombinedTopics.ORDERS,
                    isStage(),
                    isStage() ? results::has : write -> processed.get(write.id),
                    write -> isStage() && results.hasLost(write));
            next();
        }

        private void next() {
            cluster.after(world.between(20, 400), () -> {
                if (restarts || (!cluster.isHealed() && world.chance(0.1))) {
                    restarts = false;
                    reader.rewind();
                }
                if (isEnding && reader.isAtEnd()) {
                    return;
                }
                reader.poll(polled -> polled.ifPresentOrElse(this::process, this::next));
            });
        }

        private void process(GroupReader.Polled polled) {
            polled.records().forEach(record -> processed.set(record.id()));
            results.write(isStage() ? polled.records() : List.of(), producer, isWritten -> {
                if (isWritten) {
                    polled.commit().sendAlone(isStored -> next());
                } else {
                    reader.rewind();
                    next();
                }
            });
        }

        private boolean isStage() {
            return group.equals(WITH_EPOCHS);
        }
    }
}
