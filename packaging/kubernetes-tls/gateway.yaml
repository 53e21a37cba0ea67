# Replaces `--insecure`, which must stay the second argument: add others after it.
- op: test
  path: /spec/template/spec/containers/0/args/1
  value: --insecure
- op: replace
  path: /spec/template/spec/containers/0/args/1
  value: --token-file=/certs/tokens
- op: add
  path: /spec/template/spec/containers/0/args/-
  value: --https-cert=/https/tls.crt
- op: add
  path: /spec/template/spec/containers/0/args/-
  value: --https-key=/https/tls.key
- op: add
  path: /spec/template/spec/containers/0/env/-
  value: { name: COTERIE_TLS_CERT, value: /certs/gateway.crt }
- { op: add, path: /spec/template/spec/containers/0/startupProbe/httpGet/scheme, value: HTTPS }
- { op: add, path: /spec/template/spec/containers/0/livenessProbe/httpGet/scheme, value: HTTPS }
- { op: add, path: /spec/template/spec/containers/0/readinessProbe/httpGet/scheme, value: HTTPS }
- op: add
  path: /spec/template/spec/containers/0/volumeMounts
  value:
    - { name: certs, mountPath: /certs, readOnly: true }
    - { name: https, mountPath: /https, readOnly: true }
- op: add
  path: /spec/template/spec/volumes
  value:
    - { name: certs, secret: { secretName: coterie-gateway, defaultMode: 0440 } }
    - { name: https, secret: { secretName: coterie-gateway-https, defaultMode: 0440 } }
