# The objects of "kubectl ashlar volume serve". The pod meets the baseline Pod Security Standard: the device belongs to root.
secrets:
  apiVersion: v1
  kind: Secret
  metadata: {}
  type: kubernetes.io/basic-auth
networkpolicies:
  apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata: {}
  spec:
    policyTypes: [Ingress, Egress]
    ingress:
      - ports: [{protocol: TCP, port: 3260}]
services:
  apiVersion: v1
  kind: Service
  metadata: {}
  spec:
    ports: [{name: iscsi, protocol: TCP, port: 3260, targetPort: iscsi}]
deployments:
  apiVersion: apps/v1
  kind: Deployment
  metadata: {}
  spec:
    replicas: 1
    strategy: {type: Recreate}
    template:
      metadata:
        labels: {ashlar.io/fenced: "true", sidecar.istio.io/inject: "false"}
      spec:
        automountServiceAccountToken: false
        enableServiceLinks: false
        containers:
          - name: target
            args: [iscsi-target, --device=/dev/ashlar-export, --chap-dir=/etc/chap]
            ports: [{name: iscsi, containerPort: 3260}]
            readinessProbe: {tcpSocket: {port: iscsi}, periodSeconds: 2}
            resources:
              requests: {cpu: 100m, memory: 128Mi}
              limits: {memory: 1Gi}
            securityContext:
              runAsUser: 0
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities: {drop: [ALL]}
            volumeDevices: [{name: data, devicePath: /dev/ashlar-export}]
            volumeMounts:
              - {name: chap, mountPath: /etc/chap, readOnly: true}
              - {name: run, mountPath: /run/ashlar}
              - {name: tmp, mountPath: /tmp}
        volumes:
          - name: data
          - name: chap
          - {name: run, emptyDir: {}}
          - {name: tmp, emptyDir: {}}
