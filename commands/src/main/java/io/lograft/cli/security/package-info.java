/** The commands of {@code lograft security}, and the files that they write. */
package io.lograft.cli.security;
