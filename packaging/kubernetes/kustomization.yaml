# A cluster without TLS: kubectl apply -k packaging/kubernetes
# For one with TLS, always apply ../kubernetes-tls, which includes this folder. This one would switch TLS off.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - services.yaml
  - statefulset.yaml
  - disruption-budget.yaml
  - network-policy.yaml
  - init-job.yaml
  # - backup.yaml # saves the whole cluster each night
  # - following-backup.yaml # keeps a backup current, to restore any moment of the last week
  # - pod-monitor.yaml # lets the Prometheus Operator find the nodes
  # - gateway.yaml # serves the cluster over HTTP
  # - gateway-monitor.yaml # lets the Prometheus Operator find the gateways
images:
  - name: coterie
    newName: coterie # the image that you have built and pushed
    newTag: 0.11.0
