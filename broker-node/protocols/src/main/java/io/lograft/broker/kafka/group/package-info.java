/** The requests of consumer groups: their coordinators, members and committed offsets. */
package io.lograft.broker.kafka.group;
