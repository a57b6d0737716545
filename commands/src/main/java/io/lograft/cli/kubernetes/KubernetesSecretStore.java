package io.lograft.cli.kubernetes;

import java.io.IOException;
import java.util.Map;

/** Reads and writes the Kubernetes secrets of one namespace, each a set of text files. */
interface KubernetesSecretStore {
    /** The files by their names; none if there is no such secret. */
    Map<String, String> read(String secret) throws IOException;

    /** Creates the secret, or replaces these files and keeps its others. Fails if it has changed since it was read. */
    void write(String secret, Map<String, String> files) throws IOException;
}
