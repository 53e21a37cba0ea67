# Two HTTP gateways at coterie-gateway:7470: see docs/kubernetes.md. kustomization.yaml must name this file.
# Their pods have a name label of their own, so no selector of the nodes matches them.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: coterie-gateway
  labels: { app.kubernetes.io/name: coterie-gateway }
spec:
  replicas: 2
  selector:
    matchLabels: { app.kubernetes.io/name: coterie-gateway }
  template:
    metadata:
      labels: { app.kubernetes.io/name: coterie-gateway, coterie-client: "true" }
    spec:
      # The pause of `preStop`, and then up to 30 seconds for running requests.
      terminationGracePeriodSeconds: 45
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: coterie-gateway }
      containers:
        - name: gateway
          image: coterie
          args:
            - http
            # Without TLS, the network policy alone says who may connect. ../kubernetes-tls replaces this argument.
            - --insecure
            - --listen=[::]:7470
            - --metrics-listen=[::]:9400
            # Without a token, a gateway answers only to the names that it knows.
            - --allow-host=coterie-gateway
            - --allow-host=coterie-gateway.$(POD_NAMESPACE)
            - --allow-host=coterie-gateway.$(POD_NAMESPACE).svc
            - --allow-host=coterie-gateway.$(POD_NAMESPACE).svc.cluster.local
          env:
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: COTERIE_CLUSTER
              value: coterie:7400
          ports:
            - { name: http, containerPort: 7470 }
            - { name: metrics, containerPort: 9400 }
          # A gateway listens only when it has reached the cluster. A restart would not help, so it may wait for an hour.
          startupProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 3
          # This probe asks a node. One slow node must not take all gateways out of their service.
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          lifecycle:
            preStop:
              # New clients stop coming before the gateway refuses them.
              exec: { command: [sleep, "5"] }
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: 250m, memory: 256Mi }
---
apiVersion: v1
kind: Service
metadata:
  name: coterie-gateway
  labels: { app.kubernetes.io/name: coterie-gateway }
spec:
  selector: { app.kubernetes.io/name: coterie-gateway }
  ports:
    - { name: http, port: 7470, appProtocol: http }
---
# A gateway passes requests on to the nodes. So it admits only the clients that the nodes admit too.
# Metrics are open to all.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: coterie-gateway
  labels: { app.kubernetes.io/name: coterie-gateway }
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: coterie-gateway }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 7470 }]
      from:
        - podSelector:
            matchLabels: { coterie-client: "true" }
    - ports: [{ port: 9400 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: coterie-gateway
  labels: { app.kubernetes.io/name: coterie-gateway }
spec:
  maxUnavailable: 1
  # Gateways that wait for their cluster must not block a drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app.kubernetes.io/name: coterie-gateway }
