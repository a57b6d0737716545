/** Results, and the tables and plots that are made of them. Only {@code ResultFile} and {@code ManualPages} use files. */
package io.lograft.bench.report;
