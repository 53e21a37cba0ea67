# Lets a Prometheus of the Prometheus Operator scrape the gateways: see docs/kubernetes.md. kustomization.yaml must name
# this file.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: coterie-gateway
  labels: { app.kubernetes.io/name: coterie-gateway }
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: coterie-gateway }
  podMetricsEndpoints:
    - port: metrics
