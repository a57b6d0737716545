/**
 * Reads the files of {@code apply}, and writes the YAML of {@code export}. {@link
 * io.lograft.cli.apply.file.DeclarationFileReader} is the entry. It finds every mistake that needs no cluster, and names
 * its file and line. This is the only package that uses SnakeYAML. All runs on the main thread.
 */
package io.lograft.cli.apply.file;
