# Defaults for CDI's DataVolumes in the class of ../virtual-machines.yaml. Needs CDI's resource definitions.
apiVersion: cdi.kubevirt.io/v1beta1
kind: StorageProfile
metadata:
  name: ashlar-vm
spec:
  cloneStrategy: csi-clone
  claimPropertySets:
    - {accessModes: [ReadWriteMany], volumeMode: Block}
    - {accessModes: [ReadWriteOnce], volumeMode: Block}
