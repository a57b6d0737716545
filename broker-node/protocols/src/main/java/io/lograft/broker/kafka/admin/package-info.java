/** The requests that manage topics, partitions, settings and log directories. */
package io.lograft.broker.kafka.admin;
