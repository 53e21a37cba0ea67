# Keeps a backup of the whole cluster current, on a volume of its own: see docs/kubernetes.md. kustomization.yaml must name
# this file. The volume needs room for the data three times, and for the changes of twelve days.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: coterie-following-backup
  labels: { app.kubernetes.io/name: coterie-following-backup }
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 50Gi }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: coterie-following-backup
  labels: { app.kubernetes.io/name: coterie-following-backup }
spec:
  # Only one command can write to a directory, so the old pod must end before the new one starts.
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { app.kubernetes.io/name: coterie-following-backup }
  template:
    metadata:
      labels: { app.kubernetes.io/name: coterie-following-backup, coterie-client: "true" }
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: backup
          image: coterie
          args: [backup, /backups/live, --follow, --keep-for, 7d]
          env:
            - name: COTERIE_CLUSTER
              value: coterie:7400
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: 100m, memory: 512Mi }
          volumeMounts:
            - { name: backups, mountPath: /backups }
            # For the temporary files of `coterie restore` and `coterie undo`, also when the backup's volume is full.
            - { name: scratch, mountPath: /tmp }
      volumes:
        - name: backups
          persistentVolumeClaim: { claimName: coterie-following-backup }
        - { name: scratch, emptyDir: {} }
---
# A pod that only mounts the volume. Scale it up for a restore into a new cluster, where the pod above cannot run.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: coterie-restore
  labels: { app.kubernetes.io/name: coterie-restore }
spec:
  replicas: 0
  strategy: { type: Recreate }
  selector:
    matchLabels: { app.kubernetes.io/name: coterie-restore }
  template:
    metadata:
      labels: { app.kubernetes.io/name: coterie-restore, coterie-client: "true" }
    spec:
      terminationGracePeriodSeconds: 1
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: restore
          image: coterie
          command: [sleep, infinity]
          env:
            - name: COTERIE_CLUSTER
              value: coterie:7400
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: 100m, memory: 512Mi }
          volumeMounts:
            - { name: backups, mountPath: /backups }
            - { name: scratch, mountPath: /tmp }
      volumes:
        - name: backups
          persistentVolumeClaim: { claimName: coterie-following-backup }
        - { name: scratch, emptyDir: {} }
