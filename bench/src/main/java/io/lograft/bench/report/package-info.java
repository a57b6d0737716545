/**
 * Benchmark results, and the tables and plots generated from them. Only {@code BenchResultFile} and
 * {@code BenchDocsWriter} use files.
 */
package io.lograft.bench.report;
