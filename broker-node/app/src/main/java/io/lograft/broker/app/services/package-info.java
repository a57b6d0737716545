/**
 * Wires the services: those that both protocols share, and the gRPC services on top of them.
 */
package io.lograft.broker.app.services;
