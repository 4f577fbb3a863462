/** Recognizes what a disk image holds, for the command line and the controller. Unsupported API. */
package io.ashlar.image;
