/** What all layers of the command line share: its name, errors and exit codes. */
package io.ashlar.cli.support;
