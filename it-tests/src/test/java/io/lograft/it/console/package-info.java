/** The web console in a real browser. */
package io.lograft.it.console;
