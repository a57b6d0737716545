/** What is measured. {@code CaseCatalog} names the cases, and the other classes have their steps. */
package io.lograft.bench.cases;
