package io.lograft.broker.remote.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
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
}
