package io.lograft.broker.remote.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RemoteObjectChainSelectorTest {
    @Test
    void anObjectThatALaterLeaderHasTrimmedStartsTheChain() {
        RemoteObject trimmed = new RemoteObject(new RemoteObjectKeys("p/", 2).trimmedKey(5, -7), 5, 10, 1, 1, 1, 0, 0);
        RemoteObject next = new RemoteObject(
                new RemoteObjectKeys("p/", 1).key(RemoteObjectKeys.OBJECT, 10, 7), 10, 20, 1, 1, 1, 0, 0);
        List<RemoteObject> objects = List.of(trimmed, next);

        assertThat(RemoteObjectChainSelector.last(objects, false)).contains(next);
        assertThat(RemoteObjectChainSelector.upTo(next, objects, 0)).isEqualTo(objects);
    }

    private static RemoteObject stored(int epoch, long baseOffset, long nextOffset, boolean isAhead) {
        RemoteObjectKeys keys = new RemoteObjectKeys("cluster/topic/0/", epoch);
        String key = isAhead ? keys.aheadKey(baseOffset, 1) : keys.key(RemoteObjectKeys.OBJECT, baseOffset, 1);
        return new RemoteObject(key, baseOffset, nextOffset, 100, 10, 10, 0, 0);
    }

    @Test
    void objectsAheadOfOneThatNeverArrivedAreLeftOutUnlessALaterRoundFollows() {
        List<RemoteObject> round = List.of(
                stored(0, 0, 10, false), stored(0, 10, 20, true), stored(0, 30, 40, true), stored(0, 40, 50, true));
        List<RemoteObject> committed = new ArrayList<>(round);
        committed.add(stored(0, 50, 60, false));

        assertThat(RemoteObjectChainSelector.withoutUnfinished(round, 0)).isEqualTo(round.subList(0, 2));
        assertThat(RemoteObjectChainSelector.withoutUnfinished(round.subList(2, 4), 0))
                .isEmpty();
        assertThat(RemoteObjectChainSelector.withoutUnfinished(round.subList(2, 4), 30))
                .hasSize(2);
        assertThat(RemoteObjectChainSelector.withoutUnfinished(committed, 0)).isEqualTo(committed);
    }

    @Test
    void aFormerLeadersObjectWithoutAPredecessorDoesNotEndTheChain() {
        RemoteObject last = stored(1, 30, 40, false);
        List<RemoteObject> committed = List.of(stored(1, 0, 12, false), stored(1, 12, 30, true), last);
        List<RemoteObject> all = new ArrayList<>(committed);
        all.add(stored(0, 20, 30, true));

        assertThat(RemoteObjectChainSelector.upTo(last, all, 0)).isEqualTo(committed);
    }
}
