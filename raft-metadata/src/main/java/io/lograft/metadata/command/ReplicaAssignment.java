package io.lograft.metadata.command;

import io.lograft.model.BrokerId;

/** The location of one replica: its broker and log directory ({@link DirectoryId#UNASSIGNED} if unknown). */
public record ReplicaAssignment(BrokerId broker, DirectoryId directory) {
    @Override
    public String toString() {
        return directory.isAssigned() ? broker + ":" + directory : broker.toString();
    }
}
