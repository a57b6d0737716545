/** Changes of the cluster that administrators ask for by gRPC. */
package io.lograft.broker.api.admin;
