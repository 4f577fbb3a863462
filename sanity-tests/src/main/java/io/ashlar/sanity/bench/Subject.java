package io.ashlar.sanity.bench;

import java.util.Locale;

/** A column of the pod benchmark. Replicas are counted in total. */
enum Subject {
  RAW(Product.RAW, 1),
  ASHLAR_1(Product.ASHLAR, 1),
  ASHLAR_2(Product.ASHLAR, 2),
  ASHLAR_3(Product.ASHLAR, 3),
  RELEASE_1(Product.RELEASE, 1),
  RELEASE_2(Product.RELEASE, 2),
  RELEASE_3(Product.RELEASE, 3),
  QEMU(Product.QEMU, 3),
  CEPH(Product.CEPH, 3);

  enum Product {
    RAW,
    ASHLAR,
    RELEASE,
    QEMU,
    CEPH
  }

  final Product product;
  final int replicas;

  Subject(Product product, int replicas) {
    this.product = product;
    this.replicas = replicas;
  }

  boolean isVolume() {
    return product == Product.ASHLAR || product == Product.RELEASE;
  }

  String title() {
    return switch (product) {
      case RAW -> "Raw file";
      case ASHLAR -> "Ashlar ×" + replicas;
      case RELEASE -> "Release ×" + replicas;
      case QEMU -> "qemu quorum ×" + replicas;
      case CEPH -> "Ceph RBD ×" + replicas;
    };
  }

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
