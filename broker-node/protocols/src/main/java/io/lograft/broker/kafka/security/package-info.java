/** Authorization of Kafka requests, and the handlers that manage ACLs, SCRAM credentials and quotas. */
package io.lograft.broker.kafka.security;
