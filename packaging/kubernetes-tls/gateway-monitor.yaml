- { op: add, path: /spec/podMetricsEndpoints/0/scheme, value: https }
- op: add
  path: /spec/podMetricsEndpoints/0/authorization
  value: { credentials: { name: coterie-gateway-metrics, key: token } }
# Prometheus connects to the address of a pod, but the certificate has the name of the service.
- op: add
  path: /spec/podMetricsEndpoints/0/tlsConfig
  value:
    { serverName: coterie-gateway, ca: { secret: { name: coterie-gateway-metrics, key: ca.crt } } }
