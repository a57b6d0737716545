/** The requests that write records, and those about idempotent producers. */
package io.lograft.broker.kafka.produce;
