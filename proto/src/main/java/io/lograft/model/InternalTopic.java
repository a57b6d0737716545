package io.lograft.model;

import java.util.Arrays;
import java.util.Optional;

/**
 * The topics in which coordinators store their state, and what users may do with them.
 * <table>
 * <caption>Who may do what</caption>
 * <tr><td>create</td><td>a broker, when a client first asks for a coordinator</td></tr>
 * <tr><td>write</td><td>the topic's coordinators</td></tr>
 * <tr><td>alter</td><td>users, except for the cleanup policy and the number of partitions</td></tr>
 * <tr><td>delete</td><td>not possible</td></tr>
 * </table>
 *
 * <p>Only the name of {@link #OFFSETS} has always been reserved. A topic that a user created with one of the other names
 * before that was reserved remains an ordinary topic, so the name alone does not make a topic internal: see
 * {@link #of}.
 */
public enum InternalTopic {
    OFFSETS("__consumer_offsets", "consumer groups", "group"),
    TRANSACTIONS("__transaction_state", "transactions", "transactional id"),
    QUEUES("__share_group_state", "queues", "queue"),
    SCHEMAS("__schemas", "schemas", "schema");

    private final String topicName;

    private final String contents;
    private final String keyName;

    InternalTopic(String topicName, String contents, String keyName) {
        this.topicName = topicName;

        this.contents = contents;
        this.keyName = keyName;
    }

    /** The internal topic that has this name. */
    public static Optional<InternalTopic> named(String name) {
        return Arrays.stream(values())
                .filter(topic -> topic.topicName.equals(name))
                .findFirst();
    }

    /** Returns which internal topic an existing topic is, if any, given its name and its internal flag. */
    public static Optional<InternalTopic> of(String name, boolean isMarkedInternal) {
        return named(name).filter(topic -> isMarkedInternal || topic == OFFSETS);
    }

    public String topicName() {
        return topicName;
    }

    /** Returns a plural noun for what the topic stores, for use in messages. */
    public String contents() {
        return contents;
    }

    /** Returns a singular noun for the key by which the topic is partitioned, for use in messages. */
    public String keyName() {
        return keyName;
    }

    /** Returns the error message for a user who tries to create the topic. */
    public String refusalToCreate() {
        return "'" + topicName + "' is the internal topic for " + contents + ", which is created with the first "
                + keyName;
    }

    /** Returns the error message for a client that writes to the topic. */
    public String refusalToWrite(String partitionName) {
        return partitionName + " is written by the coordinators of " + contents + " only";
    }

    /** Returns the error message for adding partitions to an internal topic. */
    public static String refusalToAddPartitions(String topicName) {
        return "'" + topicName + "' is an internal topic; "
                + named(topicName).map(InternalTopic::keyName).orElse("key") + "s would move to other partitions";
    }

    /** Returns the error message for deleting an internal topic. */
    public static String refusalToDelete(String topicName) {
        return "'" + topicName + "' is an internal topic and cannot be deleted";
    }

    /** Returns the error message for a cluster in which a user's topic has this name. */
    public String nameTaken() {
        return contents + " cannot be used while a user's topic is named '" + topicName
                + "': copy its records to another topic if you need them, then delete it";
    }
}
