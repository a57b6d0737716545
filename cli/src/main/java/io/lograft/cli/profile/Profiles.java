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
public record Profiles(SortedMap<String, Profile> byName, Optional<Profile> inUse) {
    static final Profiles NONE = new Profiles(new TreeMap<>(), Optional.empty());

    public Profiles {
        byName = Collections.unmodifiableSortedMap(new TreeMap<>(byName));
    }

    /** Throws {@link CliFailure} if there is none of this name. */
    public Profile named(String name) {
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

    Profiles with(Profile profile) {
        if (byName.containsKey(profile.name())) {
            throw new CliFailure(
                    "PROFILE_EXISTS", "profile " + profile.name() + " exists already; delete it first to change it");
        }
        SortedMap<String, Profile> more = new TreeMap<>(byName);
        more.put(profile.name(), profile);
        return new Profiles(more, inUse);
    }

    Profiles without(String name) {
        Profile deleted = named(name);
        SortedMap<String, Profile> fewer = new TreeMap<>(byName);
        fewer.remove(name);
        return new Profiles(fewer, inUse.filter(profile -> !profile.equals(deleted)));
    }

    Profiles using(Optional<String> name) {
        return new Profiles(byName, name.map(this::named));
    }

    boolean isInUse(String name) {
        return inUse.map(Profile::name).equals(Optional.of(name));
    }
}
