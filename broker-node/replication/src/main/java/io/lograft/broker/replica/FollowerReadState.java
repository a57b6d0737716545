package io.lograft.broker.replica;

/** Whether a follower serves consumers' fetches, as reported to its leader. */
public enum FollowerReadState {
    /** It serves no consumers. */
    REFUSED,
    /** It would serve consumers, and has none. */
    WELCOME,
    /** It serves consumers, so it needs each new high watermark at once, and regular messages. */
    PRESENT
}
