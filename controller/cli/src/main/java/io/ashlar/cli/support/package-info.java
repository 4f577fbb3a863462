/**
 * What all layers of the command line share: its name, errors and exit codes. It may use no other
 * package of its module.
 */
package io.ashlar.cli.support;
