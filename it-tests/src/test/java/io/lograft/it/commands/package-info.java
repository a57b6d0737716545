/** The launcher, the command line and the commands of the manual, run as a user runs them. */
package io.lograft.it.commands;
