/**
 * A volume as a kernel block device: a FUSE file system of one file, and a direct-I/O loop device
 * on it. The daemon keeps no descriptor of its own file and runs whatever touches it in a child
 * process (fuse file, loop device, umount): a thread that waited there when the daemon is killed
 * would wait for the next daemon.
 *
 * <p>Threads: the volume's loop reads the requests and writes the replies. The rest blocks, and
 * runs on the caller's platform thread.
 */
package io.ashlar.node.frontend.fuse;
