# Lets a Prometheus of the Prometheus Operator scrape the gateways: see docs/kubernetes.md. kustomization.yaml must name
# this file. A gateway serves metrics and data at one port, so this also lets Prometheus reach the data.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: coterie-gateway
  labels: { app.kubernetes.io/name: coterie-gateway }
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: coterie-gateway }
  podMetricsEndpoints:
    - port: http
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: coterie-gateway-metrics
  labels: { app.kubernetes.io/name: coterie-gateway }
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: coterie-gateway }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 7470 }]
      from:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: monitoring } # the namespace of your Prometheus
          podSelector:
            matchLabels: { app.kubernetes.io/name: prometheus }
