/**
 * What released versions promised to later ones: their data opens, their programs and commands go on. Each version has a
 * directory under {@code src/test/released}, and its jars are built from its commit. See {@link io.lograft.it.released.Release}.
 */
package io.lograft.it.released;
