/**
 * Carries out clients' requests, independent of their protocol: {@code api} serves gRPC and {@code kafka} Kafka's
 * protocol with these classes. They know no messages of either. Calls come on network threads and never block.
 */
package io.lograft.broker.service;
