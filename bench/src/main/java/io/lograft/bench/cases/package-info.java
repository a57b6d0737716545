/** The benchmark cases. {@code CaseCatalog} lists them, and the other classes implement their steps. */
package io.lograft.bench.cases;
