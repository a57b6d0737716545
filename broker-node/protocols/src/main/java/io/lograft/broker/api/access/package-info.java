/**
 * Authentication, authorization and quotas for all gRPC services. Contains the interceptor, the access rule of each
 * method, and the service that manages users and ACLs.
 */
package io.lograft.broker.api.access;
