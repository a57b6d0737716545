/** Connects the option for tables to the command line. */
package io.lograft.options.tables;
