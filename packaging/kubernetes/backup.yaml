# Saves the whole cluster each night to a volume of its own: see docs/kubernetes.md. kustomization.yaml must name this
# file. The volume should not share the fate of the nodes' volumes: another storage class may be better.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: coterie-backups
  labels: { app.kubernetes.io/name: coterie-backup }
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 20Gi }
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: coterie-backup
  labels: { app.kubernetes.io/name: coterie-backup }
spec:
  schedule: "0 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A backup that was interrupted goes on where it was, because its directory has the name of the job.
      backoffLimit: 10
      template:
        metadata:
          labels: { app.kubernetes.io/name: coterie-backup, coterie-client: "true" }
        spec:
          # Each attempt gets a new pod. With `OnFailure`, a job that gives up deletes its pod, and the log with it.
          restartPolicy: Never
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
              # Older backups than the newest seven are deleted, but only when a new one is complete.
              # Kubernetes may start a job again although its backup is complete. With --once, that is no failure.
              args: [backup, /backups/$(JOB), --once, --keep, "7"]
              env:
                - name: JOB
                  valueFrom: { fieldRef: { fieldPath: "metadata.labels['job-name']" } }
                - name: COTERIE_CLUSTER
                  value: coterie:7400
              terminationMessagePolicy: FallbackToLogsOnError
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              resources:
                requests: { cpu: 100m, memory: 256Mi }
              volumeMounts:
                - { name: backups, mountPath: /backups }
          volumes:
            - name: backups
              persistentVolumeClaim: { claimName: coterie-backups }
