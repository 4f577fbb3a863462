# A class for the disks of virtual machines that migrate live (docs/guides/virtual-machines.md).
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: ashlar-vm
  annotations:
    storageclass.kubevirt.io/is-default-virt-class: "true"
    cdi.kubevirt.io/clone-strategy: csi-clone
provisioner: csi.ashlar.io
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
parameters:
  ashlar.io/sector-size: "512"
  ashlar.io/automatic-data-locality: "true" # a replica follows the machine, unless its disk is linked
  ashlar.io/clone-mode: linked # a clone of an image stores only its changes
