/** The gRPC service for operators, and the calls between brokers that it needs. */
package io.lograft.broker.api.operations;
