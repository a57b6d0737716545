/** What operators do to a running cluster, and the tools that tell them what is wrong. */
package io.lograft.it.operations;
