# PostgreSQL on a replicated XFS volume. Connect with: kubectl exec -it postgres-0 -- psql -U postgres
# The password is random. For clients on the network, set one there with \password.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: ashlar-xfs
provisioner: csi.ashlar.io
parameters:
  # An append with fsync takes fewer network round trips than on ext4.
  csi.storage.k8s.io/fstype: xfs
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
---
apiVersion: v1
kind: Service
metadata:
  name: postgres
spec:
  clusterIP: None
  selector: {app: postgres}
  ports: [{name: postgres, port: 5432}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: postgres
spec:
  serviceName: postgres
  selector:
    matchLabels: {app: postgres}
  template:
    metadata:
      labels:
        app: postgres
        # Fails over after 6 seconds of its node's silence, instead of 14.
        ashlar.io/fenced: "true"
    spec:
      containers:
        - name: postgres
          image: postgres:17
          # Only the first start uses the password.
          command:
            - sh
            - -c
            - exec env POSTGRES_PASSWORD="$(head -c 24 /dev/urandom | base64)" docker-entrypoint.sh postgres
          env:
            # initdb refuses a directory that is not empty, and the root of an ext4 volume has lost+found.
            - {name: PGDATA, value: /var/lib/postgresql/data/pgdata}
          ports: [{name: postgres, containerPort: 5432}]
          # Over TCP, because the temporary server of the first start listens only on its socket.
          readinessProbe:
            exec: {command: [pg_isready, --host=127.0.0.1, --username=postgres]}
            periodSeconds: 2
          volumeMounts:
            - {name: data, mountPath: /var/lib/postgresql/data}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        storageClassName: ashlar-xfs
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 2Gi}
