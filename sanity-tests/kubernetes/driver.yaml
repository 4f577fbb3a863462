# What Ashlar can do, for the external-storage suite of Kubernetes (sanity-tests/kubernetes/suite). That ignores a key
# that it does not know: `suite` fails when one of these is not among what the suite says it has loaded.
# Not among them, since the kernel here has no NFS client: RWX, capReadOnlyMany, which `suite` adds for raw block.
# Not seLinuxMount either: the test cluster's kernel has no SELinux, so that its kubelets never mount with a context.
ShortName: ashlar
StorageClass:
  FromExistingClassName: ashlar
SnapshotClass:
  FromName: true
GroupSnapshotClass:
  FromName: true
VolumeAttributesClass:
  FromFile: deploy/examples/attributes-class.yaml
DriverInfo:
  Name: csi.ashlar.io
  SupportedSizeRange:
    # Above the minimum of XFS, so that volumes have the claimed size.
    # The group snapshot tests claim 1Mi regardless.
    Min: 304Mi
    Max: 64Ti
  SupportedFsType:
    "": {} # the class's own
    ext4: {}
    xfs: {}
  SupportedMountOption:
    noatime: {}
  TopologyKeys:
    - topology.ashlar.io/node
  NumAllowedTopologies: 1
  Capabilities:
    persistence: true
    block: true
    fsGroup: true
    exec: true
    multipods: true
    controllerExpansion: true
    nodeExpansion: true
    onlineExpansion: true
    offlineExpansion: true
    topology: true
    capacity: true
    readWriteOncePod: true
    multiplePVsSameID: true
    volumeLimits: true
    snapshotDataSource: true
    pvcDataSource: true
    groupSnapshot: true
  # As much as two processors can take.
  StressTestOptions:
    NumPods: 4
    NumRestarts: 3
  VolumeModifyStressTestOptions:
    NumPods: 3
  VolumeSnapshotStressTestOptions:
    NumPods: 3
    NumSnapshots: 4
  VolumeGroupSnapshotStressTestOptions:
    NumPods: 2
    NumSnapshots: 2
