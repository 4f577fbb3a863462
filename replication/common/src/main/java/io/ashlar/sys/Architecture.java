package io.ashlar.sys;

/**
 * The Linux constants that differ between the supported processors. Both are little-endian and
 * LP64, and share every struct layout, ioctl number and errno that this package uses.
 */
enum Architecture {
  AMD64(0x4000, 206, 207, 208, 209, 0, 20, 72),
  ARM64(0x10000, 0, 1, 4, 2, 63, 66, 25);

  static final Architecture CURRENT = named(System.getProperty("os.arch"));

  /** O_DIRECT. Each architecture's value is O_DIRECTORY on the other. */
  final int openDirect;

  final long ioSetup;
  final long ioDestroy;
  final long ioGetEvents;
  final long ioSubmit;
  final long read;
  final long writev;
  final long fcntl;

  Architecture(
      int openDirect,
      long ioSetup,
      long ioDestroy,
      long ioGetEvents,
      long ioSubmit,
      long read,
      long writev,
      long fcntl) {
    this.openDirect = openDirect;
    this.ioSetup = ioSetup;
    this.ioDestroy = ioDestroy;
    this.ioGetEvents = ioGetEvents;
    this.ioSubmit = ioSubmit;
    this.read = read;
    this.writev = writev;
    this.fcntl = fcntl;
  }

  static Architecture named(String osArch) {
    return switch (osArch) {
      case "amd64", "x86_64" -> AMD64;
      case "aarch64" -> ARM64;
      default ->
          throw new UnsupportedOperationException(
              "Unsupported processor architecture '"
                  + osArch
                  + "'. Ashlar runs on amd64 and arm64.");
    };
  }
}
