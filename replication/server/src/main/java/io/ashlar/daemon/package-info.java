/** Error reporting that all daemons share. */
package io.ashlar.daemon;
