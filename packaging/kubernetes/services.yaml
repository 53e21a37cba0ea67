# Gives each pod a name of its own, which stays when its address changes.
apiVersion: v1
kind: Service
metadata:
  name: coterie-nodes
  labels: { app.kubernetes.io/name: coterie }
spec:
  clusterIP: None
  # Nodes that wait for their cluster must find one another.
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: coterie }
  ports:
    - { name: grpc, port: 7400, appProtocol: kubernetes.io/h2c }
    # Prometheus can find the nodes here, also those that are not ready.
    - { name: status, port: 9400, appProtocol: http }
---
# Where clients begin: COTERIE_CLUSTER=coterie:7400. They learn the names of the nodes there.
apiVersion: v1
kind: Service
metadata:
  name: coterie
  labels: { app.kubernetes.io/name: coterie }
spec:
  selector: { app.kubernetes.io/name: coterie }
  ports:
    - { name: grpc, port: 7400, appProtocol: kubernetes.io/h2c }
