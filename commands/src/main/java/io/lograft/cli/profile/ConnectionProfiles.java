package io.lograft.cli.profile;

import io.lograft.cli.CliFailure;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All of a user's CLI connection profiles. Immutable.
 *
 * @param inUse the default for commands that name no cluster
 */
public record ConnectionProfiles(SortedMap<String, ConnectionProfile> byName, Optional<ConnectionProfile> inUse) {
    static final ConnectionProfiles NONE = new ConnectionProfiles(new TreeMap<>(), Optional.empty());

    public ConnectionProfiles {
        byName = Collections.unmodifiableSortedMap(new TreeMap<>(byName));
    }

    /** Throws {@link CliFailure} if there is none of this name. */
    public ConnectionProfile named(String name) {
        if (!byName.containsKey(name)) {
            throw new CliFailure(
                    "UNKNOWN_PROFILE",
                    "there is no profile '" + name + "'; "
                            + (byName.isEmpty()
                                    ? "\"lograft profile create\" creates one"
                                    : "choose from " + String.join(", ", byName.keySet())));
        }
        return byName.get(name);
    }

    ConnectionProfiles with(ConnectionProfile profile) {
        if (byName.containsKey(profile.name())) {
            throw new CliFailure(
                    "PROFILE_EXISTS", "profile " + profile.name() + " exists already; delete it first to change it");
        }
        SortedMap<String, ConnectionProfile> more = new TreeMap<>(byName);
        more.put(profile.name(), profile);
        return new ConnectionProfiles(more, inUse);
    }

    ConnectionProfiles without(String name) {
        ConnectionProfile deleted = named(name);
        SortedMap<String, ConnectionProfile> fewer = new TreeMap<>(byName);
        fewer.remove(name);
        return new ConnectionProfiles(fewer, inUse.filter(profile -> !profile.equals(deleted)));
    }

    ConnectionProfiles using(Optional<String> name) {
        return new ConnectionProfiles(byName, name.map(this::named));
    }

    boolean isInUse(String name) {
        return inUse.map(ConnectionProfile::name).equals(Optional.of(name));
    }
}
