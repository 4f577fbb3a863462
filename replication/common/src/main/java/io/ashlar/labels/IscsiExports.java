package io.ashlar.labels;

/** How the CLI and the controller recognize the Kubernetes objects of a claim's iSCSI export. */
public final class IscsiExports {

  /** Its value is the objects' name. */
  public static final String LABEL = "ashlar.io/iscsi-target";

  private IscsiExports() {}

  /** A Service's name is a DNS label, which a claim's need not be. */
  public static String objectName(String claim) {
    String name = "iscsi-" + claim;
    if (name.length() <= 63 && !name.contains(".")) {
      return name;
    }
    return "%.54s-%08x".formatted(name.replace('.', '-'), claim.hashCode());
  }
}
