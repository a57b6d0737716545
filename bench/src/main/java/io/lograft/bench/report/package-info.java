/**
 * Benchmark results, and the tables and plots generated from them. Only {@code ResultFile} and {@code ManualPages} use
 * files.
 */
package io.lograft.bench.report;
