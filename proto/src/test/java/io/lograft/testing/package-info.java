/** What the tests of all modules share. */
package io.lograft.testing;
