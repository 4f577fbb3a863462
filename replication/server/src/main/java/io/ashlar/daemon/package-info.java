/** Error reporting that all daemons share. It may use no other package of its module. */
package io.ashlar.daemon;
