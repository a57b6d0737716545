/**
 * What the commands and the web console share about mirrors: their JSON, their findings, and a change-over with its check.
 */
package io.lograft.broker.report.mirror;
