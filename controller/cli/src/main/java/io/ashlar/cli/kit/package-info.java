/** The recovery kit: what a new cluster needs in order to restore the backups of a lost one. */
package io.ashlar.cli.kit;
