package io.lograft.cli.apply.plan;

import io.lograft.access.AccessEntry;
import io.lograft.client.NewTopic;
import io.lograft.client.queue.NewQueue;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One request to the cluster. The name of each record, in lower case and with dashes, is its action in the JSON output. */
public sealed interface ApplyChange {
    /** Returns the name of the topic, queue or subject; empty for a change of the whole cluster. */
    default String name() {
        return "";
    }

    /** Changes the settings of all brokers. */
    record AlterSettings(Map<String, String> set, Set<String> remove) implements ApplyChange {}

    /** Creates a topic. */
    record CreateTopic(NewTopic topic) implements ApplyChange {
        @Override
        public String name() {
            return topic.name();
        }
    }

    /** Changes the settings of a topic. */
    record AlterTopic(String name, Map<String, String> set, Set<String> remove) implements ApplyChange {}

    /** Waits until a mirror has created a topic, and gives it the settings that no mirror copies. */
    record AlterMirroredTopic(String name, Map<String, String> set) implements ApplyChange {}

    /** Increases the partitions of a topic. */
    record AddPartitions(String name, int presentCount, int count) implements ApplyChange {}

    /** Deletes a topic, unless it was created again after the plan was made. */
    record DeleteTopic(String name, TopicId id) implements ApplyChange {}

    /** Creates a queue, and its dead-letter topic if that is missing. */
    record CreateQueue(NewQueue queue) implements ApplyChange {
        @Override
        public String name() {
            return queue.name();
        }
    }

    /** Changes the settings of a queue. */
    record AlterQueue(String name, Map<String, String> set, Set<String> remove) implements ApplyChange {}

    /** Lets a queue read more topics. */
    record AddQueueTopics(String name, List<String> topics) implements ApplyChange {}

    /** Deletes a queue, but none of its topics. */
    record DeleteQueue(String name) implements ApplyChange {}

    /** Changes the settings of a subject or context. An empty value removes a setting. */
    record AlterSubject(String name, Map<String, String> changes) implements ApplyChange {}

    /** Registers a schema. Later references count on the number of its version. */
    record RegisterSchema(String name, SchemaDefinition definition, int version) implements ApplyChange {}

    /** Deletes a subject softly, so that records can still be decoded. */
    record DeleteSubject(String name) implements ApplyChange {}

    /** Changes role members, ACLs and quotas atomically. */
    record AlterAccess(List<AccessEntry> put, List<AccessEntry> remove) implements ApplyChange {}
}
