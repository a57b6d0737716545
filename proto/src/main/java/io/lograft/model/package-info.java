/** The value types that the SDK and the brokers share, such as ids, offsets, epochs and error codes. Pure. */
package io.lograft.model;
