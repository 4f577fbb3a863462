/**
 * {@code ashlar} and {@code kubectl ashlar}: the operators' command line, a client of the
 * controller's JSON API. Only the entry point is public.
 */
package io.ashlar.cli;
