/** The gRPC service for operators, and what brokers ask each other for it. */
package io.lograft.broker.api.operations;
