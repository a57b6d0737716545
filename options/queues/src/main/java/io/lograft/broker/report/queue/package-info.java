/**
 * What the commands and the console share about queues: their JSON, their sentences and their findings.
 */
package io.lograft.broker.report.queue;
