package io.lograft.cli;

import java.nio.file.Path;

/** Reads an option that names remote storage by its URL or by a directory. */
public final class RemoteStoragePlace {
    /** The start of a directory's URL. */
    public static final String DIRECTORY = "file://";

    private RemoteStoragePlace() {}

    /** Returns a URL as it is, and a directory as the URL of its absolute path. */
    public static String urlOf(String place) {
        return place.contains("://")
                ? place
                : DIRECTORY + Path.of(place).toAbsolutePath().normalize();
    }
}
