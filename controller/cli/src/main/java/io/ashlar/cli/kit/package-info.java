/**
 * The recovery kit: what a new cluster needs in order to restore the backups of a lost one. It may
 * use {@code cli.client} and the packages below that.
 */
package io.ashlar.cli.kit;
