# Runs the host checks on one node, with the privileges of a node daemon.
apiVersion: v1
kind: Pod
metadata:
  generateName: ashlar-preflight-
  labels: {app.kubernetes.io/name: ashlar-preflight}
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 600
  automountServiceAccountToken: false
  hostNetwork: true
  tolerations: [{operator: Exists}]
  containers:
    - name: preflight
      image: ashlar
      args: [preflight, --output=json, --data-dir=/data]
      securityContext: {privileged: true}
      volumeMounts:
        # As for the daemon, the runtime refuses this unless the node's mounts are shared.
        - {name: data, mountPath: /data, mountPropagation: Bidirectional}
        - {name: dev, mountPath: /dev}
        - {name: modules, mountPath: /lib/modules, readOnly: true}
  volumes:
    - {name: data, hostPath: {path: /var/lib/ashlar, type: DirectoryOrCreate}}
    - {name: dev, hostPath: {path: /dev}}
    - {name: modules, hostPath: {path: /lib/modules}}
