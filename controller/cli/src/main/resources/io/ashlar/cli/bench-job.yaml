# The load of "kubectl ashlar bench". The Job owns the pod, which owns the claim, so all go even if the command is killed.
# It meets the baseline Pod Security Standard: the device belongs to root.
apiVersion: batch/v1
kind: Job
metadata:
  labels: {app.kubernetes.io/name: ashlar-bench}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 21600
  ttlSecondsAfterFinished: 120
  template:
    metadata:
      labels: {app.kubernetes.io/name: ashlar-bench, sidecar.istio.io/inject: "false"}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      containers:
        - name: load
          args: [bench-load]
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 512Mi}
          securityContext:
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeDevices: [{name: scratch, devicePath: /dev/ashlar-scratch}]
          volumeMounts: [{name: tmp, mountPath: /tmp}]
      volumes:
        - name: scratch
          ephemeral:
            volumeClaimTemplate:
              spec:
                accessModes: [ReadWriteOnce]
                volumeMode: Block
        - {name: tmp, emptyDir: {}}
