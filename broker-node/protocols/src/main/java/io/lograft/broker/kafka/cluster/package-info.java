/** The requests that describe the cluster: its versions, brokers, topics and metadata quorum. */
package io.lograft.broker.kafka.cluster;
