package io.lograft.broker.app;

import io.lograft.broker.app.extension.BrokerHooks;
import io.lograft.broker.group.Group;
import io.lograft.broker.group.GroupKind;
import io.lograft.broker.group.classic.ClassicGroup;
import io.lograft.broker.group.consumer.ConsumerGroup;

/** Creates a classic, consumer or share group for the group coordinator. */
final class GroupFactory {
    private GroupFactory() {}

    static Group create(String groupId, GroupKind kind, BrokerHooks hooks) {
        return switch (kind) {
            case CLASSIC -> new ClassicGroup(groupId);
            case CONSUMER -> new ConsumerGroup(groupId);
            case SHARE -> hooks.shareGroup(groupId);
        };
    }
}
