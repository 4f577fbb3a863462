package io.ashlar.sanity.guest;

import java.io.IOException;
import java.nio.file.Path;

/** SELinux in a guest, with the policy {@code sanity-tests/guest/selinux.cil}. */
final class GuestSelinux {
  static final String KERNEL_ARGUMENT = "security=selinux";

  private GuestSelinux() {}

  /**
   * Enforces the policy, and runs all later scripts as spc_t. As in the image, selinuxfs is not
   * mounted and the configuration file is empty.
   */
  static void enforce(Path top, Guest guest) throws IOException, InterruptedException {
    String policy =
        guest.onHost(
            """
            compiled=$(mktemp)
            trap 'rm "$compiled"' EXIT
            secilc --policyvers 32 --output "$compiled" --filecontext /dev/null "$1"
            base64 -w0 "$compiled"
            """,
            top + "/sanity-tests/guest/selinux.cil");
    guest.run(
        """
        base64 -d <<<"$1" >/run/policy
        mount -t selinuxfs selinuxfs /sys/fs/selinux
        dd if=/run/policy of=/sys/fs/selinux/load bs=1M status=none
        echo 1 >/sys/fs/selinux/enforce
        umount /sys/fs/selinux
        mkdir -p /etc/selinux
        : >/etc/selinux/config
        echo 0 >/proc/sys/kernel/printk_ratelimit # or denials go unlogged
        sed -i '1a echo -n system_u:system_r:spc_t:s0 >/proc/self/attr/current' /run/command
        """,
        policy);
  }

  /** The mount option that the kubelet passes for a pod with these categories, such as c1,c2. */
  static String mountOption(String categories) {
    return "context=\"system_u:object_r:container_file_t:s0:" + categories + '"';
  }

  /** Starts a script that runs as a pod with these categories. */
  static String confine(String categories) {
    return "echo -n system_u:system_r:container_t:s0:" + categories + " >/proc/self/attr/current\n";
  }
}
