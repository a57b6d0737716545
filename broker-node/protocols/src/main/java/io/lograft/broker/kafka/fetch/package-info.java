/** The requests that read records and look up offsets. */
package io.lograft.broker.kafka.fetch;
