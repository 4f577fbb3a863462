# An S3 server with the bucket "backups", at http://bucket.ashlar:8333, for trying backups. See docs/getting-started.md.
# It loses its objects with its pod. Real backups belong outside the cluster.
apiVersion: v1
kind: Service
metadata:
  name: bucket
  namespace: ashlar
spec:
  selector: {app: bucket}
  ports: [{name: s3, port: 8333}]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: bucket
  namespace: ashlar
spec:
  selector:
    matchLabels: {app: bucket}
  template:
    metadata:
      labels: {app: bucket}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: seaweedfs
          image: chrislusf/seaweedfs:4.18
          # Only S3 asks for credentials, so the other services listen on loopback.
          command:
            - weed
            - server
            - -dir=/data
            - -ip=127.0.0.1
            - -master.peers=none
            - -master.telemetry=false
            - -master.volumeSizeLimitMB=1024
            - -volume.max=64
            - -s3
            - -s3.ip.bind=0.0.0.0
            - -s3.port.iceberg=0
          # The server accepts the credentials that Ashlar uses.
          envFrom: [{secretRef: {name: ashlar-backup}}]
          lifecycle:
            postStart:
              exec:
                command:
                  - sh
                  - -c
                  # The shell exits with 0 even if the server is not ready, so the list decides.
                  - |
                    until echo s3.bucket.list | weed shell | grep backups; do
                      sleep 1
                      echo s3.bucket.create -name backups | weed shell
                    done
          ports: [{name: s3, containerPort: 8333}]
          readinessProbe:
            httpGet: {path: /healthz, port: s3}
            periodSeconds: 2
          volumeMounts:
            - {name: data, mountPath: /data}
      volumes:
        - {name: data, emptyDir: {}}
