/** The benchmark cases. {@code BenchCaseCatalog} lists them, and the other classes implement their steps. */
package io.lograft.bench.cases;
