/**
 * The rows of {@code make bench-wide}, with one file for each subject. {@link io.lograft.bench.wide.WideRun} lists them.
 *
 * <p>A row is a {@code WideRow}: a name, one figure, and the steps of a round. {@code RowLoads} measures, {@code
 * RowClients} opens clients, and {@code RowFixtures} has what several rows share. A round fails unless it has moved
 * what it counts. The names state the sizes of a standard run, which {@code SCALE} reduces.
 */
package io.lograft.bench.wide;
