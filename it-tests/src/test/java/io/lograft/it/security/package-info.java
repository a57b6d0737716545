/** Secure clusters of real processes. */
package io.lograft.it.security;
