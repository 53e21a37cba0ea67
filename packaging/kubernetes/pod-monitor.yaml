# Lets a Prometheus of the Prometheus Operator scrape the nodes: see docs/kubernetes.md. kustomization.yaml must name
# this file. The job gets the name NAMESPACE/coterie, so the alerts keep the clusters of two namespaces apart.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: coterie
  labels: { app.kubernetes.io/name: coterie }
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: coterie }
  podMetricsEndpoints:
    - port: status
