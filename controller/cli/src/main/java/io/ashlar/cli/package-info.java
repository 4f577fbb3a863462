/**
 * {@code ashlar} and {@code kubectl ashlar}: the operators' command line. It is a client of the
 * controller's JSON API and knows nothing else of the cluster; objects stay JSON from the answer to
 * the screen, so that a newer controller's fields are shown too. A kind of object is a group of
 * commands ({@link io.ashlar.cli.Main} names them) and a view that makes text of it.
 */
package io.ashlar.cli;
