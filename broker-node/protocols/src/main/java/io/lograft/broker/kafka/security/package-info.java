/** Which ACLs each request needs, and the requests that manage ACLs, SCRAM credentials and quotas. */
package io.lograft.broker.kafka.security;
