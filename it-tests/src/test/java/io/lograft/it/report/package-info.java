/**
 * Tells a person what the tests have done. {@code bin/test} starts {@code TestReport} from its source, because it must also work
 * after a failed build. So this package uses nothing but the JDK.
 */
package io.lograft.it.report;
