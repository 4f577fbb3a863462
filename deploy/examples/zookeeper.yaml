# A ZooKeeper ensemble of three. Apply self-replicating-class.yaml first. Clients connect to zookeeper:2181.
apiVersion: v1
kind: ConfigMap
metadata:
  name: zookeeper
data:
  zoo.cfg: |
    dataDir=/data
    clientPort=2181
    tickTime=2000
    initLimit=10
    syncLimit=5
    autopurge.purgeInterval=1
    admin.enableServer=false
    # A member's own name may not resolve yet when it starts.
    quorumListenOnAllIPs=true
    server.1=zookeeper-0.zookeeper-members:2888:3888
    server.2=zookeeper-1.zookeeper-members:2888:3888
    server.3=zookeeper-2.zookeeper-members:2888:3888
---
apiVersion: v1
kind: Service
metadata:
  name: zookeeper-members
spec:
  clusterIP: None
  # No member is ready before they have found each other.
  publishNotReadyAddresses: true
  selector: {app: zookeeper}
  ports: [{name: quorum, port: 2888}, {name: election, port: 3888}]
---
apiVersion: v1
kind: Service
metadata:
  name: zookeeper
spec:
  selector: {app: zookeeper}
  ports: [{name: client, port: 2181}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: zookeeper
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: zookeeper}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: zookeeper
spec:
  serviceName: zookeeper-members
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: zookeeper}
  template:
    metadata:
      labels: {app: zookeeper}
    spec:
      # This keeps the pods apart. Ashlar keeps their data apart, because their claims differ only in their last number.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: zookeeper}
      securityContext: {runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch}
      enableServiceLinks: false
      containers:
        - name: zookeeper
          image: zookeeper:3.9
          command:
            - bash
            - -ec
            - |
              echo $((${HOSTNAME##*-} + 1)) >/data/myid
              exec zkServer.sh start-foreground
          ports: [{name: client, containerPort: 2181}]
          # A member reports a mode only while it is part of a quorum.
          readinessProbe:
            exec:
              command: [bash, -ec, 'exec 3<>/dev/tcp/127.0.0.1/2181; echo srvr >&3; grep -q ^Mode <&3']
            periodSeconds: 3
            timeoutSeconds: 3
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: config, mountPath: /conf/zoo.cfg, subPath: zoo.cfg}
      volumes:
        - name: config
          configMap: {name: zookeeper}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        storageClassName: ashlar-self-replicating
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
