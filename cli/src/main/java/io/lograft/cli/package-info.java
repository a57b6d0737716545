/**
 * The main class of the command line. The core's commands are in the module {@code commands}.
 */
package io.lograft.cli;
