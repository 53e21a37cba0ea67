- op: add
  path: /spec/template/spec/containers/0/env/-
  value: { name: COTERIE_TLS_CERT, value: /certs/admin.crt }
- op: add
  path: /spec/template/spec/containers/0/volumeMounts/-
  value: { name: certs, mountPath: /certs, readOnly: true }
- op: add
  path: /spec/template/spec/volumes/-
  value: { name: certs, secret: { secretName: coterie-admin, defaultMode: 0440 } }
