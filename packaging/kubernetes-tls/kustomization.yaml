# The cluster of ../kubernetes with TLS. The secret `coterie-certs` has the certificates of the nodes, and `coterie-admin`
# that of the administrator, which only jobs and backups get: see docs/kubernetes.md.
# kubectl apply -k packaging/kubernetes-tls
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../kubernetes
patches:
  - target: { kind: StatefulSet, name: coterie }
    path: node.yaml
  - target: { kind: Job, name: coterie-init }
    path: init.yaml
  - target: { kind: CronJob, name: coterie-backup }
    path: backup.yaml
  - target: { kind: Deployment, name: coterie-following-backup }
    path: following-backup.yaml
  - target: { kind: Deployment, name: coterie-restore }
    path: following-backup.yaml
  - target: { kind: Deployment, name: coterie-gateway }
    path: gateway.yaml
  - target: { kind: Service }
    patch: |-
      - { op: replace, path: /spec/ports/0/appProtocol, value: https }
