package io.lograft.access;

/** A resource that ACLs protect, such as a topic, a group or the cluster. */
public record Resource(Type type, String name) {
    /** The cluster resource, named as in Kafka's tools. */
    public static final Resource CLUSTER = new Resource(Type.CLUSTER, "kafka-cluster");

    /** The resource types, named as in Kafka. */
    public enum Type {
        TOPIC,
        GROUP,
        CLUSTER,
        /** The id of a transactional producer, or the name of a named one. */
        TRANSACTIONAL_ID,
        /** A subject of the schema registry. Kafka has no such type. */
        SUBJECT;

        /** Parses a type's name. For an unknown one, throws IllegalArgumentException with the valid names. */
        public static Type parse(String word) {
            return Names.parse("type of resource", values(), word);
        }
    }

    public static Resource topic(String name) {
        return new Resource(Type.TOPIC, name);
    }

    public static Resource group(String name) {
        return new Resource(Type.GROUP, name);
    }

    public static Resource transactionalId(String name) {
        return new Resource(Type.TRANSACTIONAL_ID, name);
    }

    public static Resource subject(String name) {
        return new Resource(Type.SUBJECT, name);
    }

    /** Reads {@code TYPE:NAME}, {@code cluster}, or the name of a topic; throws IllegalArgumentException. */
    public static Resource parse(String text) {
        int colon = text.indexOf(':');
        if (colon < 0) {
            if (text.matches("(?i)topic|group|transactional-?id")) {
                throw new IllegalArgumentException(
                        "the name is missing: write " + text + ":NAME, or '" + text + ":*' for all");
            }
            return text.equalsIgnoreCase("cluster") ? CLUSTER : topic(text);
        }
        Type type = Type.parse(text.substring(0, colon));
        return type == Type.CLUSTER ? CLUSTER : new Resource(type, text.substring(colon + 1));
    }

    /** Returns the resource in the syntax of {@link #parse}. */
    @Override
    public String toString() {
        return equals(CLUSTER) ? "cluster" : Names.word(type) + ":" + name;
    }
}
