package io.ashlar.controller.internal.status;

import java.util.List;

/** The reminder to save the cluster key. It is no warning, because the data is intact. */
public final class KeyFindings {
  private KeyFindings() {}

  public static List<Finding> of(List<String> unsavedKeys) {
    return unsavedKeys.isEmpty()
        ? List.of()
        : List.of(
            new Finding(
                Finding.Severity.INFO,
                FindingCode.CLUSTER_KEY_NOT_SAVED,
                "Encrypted volumes or backups would be lost with the cluster key, and no copy of it is known: %s."
                    .formatted(String.join(", ", unsavedKeys)),
                "Write a recovery kit, keep it outside the cluster, and prove that copy with"
                    + " --check.",
                "ashlar cluster recovery-kit ashlar-kit.yaml"));
  }
}
