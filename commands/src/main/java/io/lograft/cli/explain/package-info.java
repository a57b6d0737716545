/** Commands that explain why a partition or a group is stuck, whether a broker can be stopped, and what to do. */
package io.lograft.cli.explain;
