# The nodes. Each has a name and a volume that stay when its pod moves: coterie-0, coterie-1, …
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: coterie
  labels: { app.kubernetes.io/name: coterie }
spec:
  serviceName: coterie-nodes
  # For fewer, run `coterie ring leave` first: see docs/kubernetes.md.
  replicas: 3
  # All at once: a node is ready only when its cluster exists, and the cluster needs the first three.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app.kubernetes.io/name: coterie }
  template:
    metadata:
      labels: { app.kubernetes.io/name: coterie }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "9400" }
    spec:
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      # One machine may fail. Where there are fewer machines than pods, as on a laptop, they share them.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: coterie }
      containers:
        - name: node
          image: coterie
          args: [node]
          env:
            - name: COTERIE_ID
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            # Names that pods of all namespaces can resolve.
            - name: COTERIE_ADVERTISE
              value: $(COTERIE_ID).coterie-nodes.$(POD_NAMESPACE).svc:7400
            - name: COTERIE_JOIN
              value: >-
                coterie-0.coterie-nodes.$(POD_NAMESPACE).svc:7400,
                coterie-1.coterie-nodes.$(POD_NAMESPACE).svc:7400,
                coterie-2.coterie-nodes.$(POD_NAMESPACE).svc:7400
            # Without TLS, the network policy alone says who may connect. ../kubernetes-tls replaces this variable.
            - name: COTERIE_INSECURE
              value: "true"
            # A pod sees all cores of its machine, whatever it requests. Use one shard for every 4 requested cores.
            - name: COTERIE_SHARDS_DEFAULT
              value: "1"
          ports:
            - { name: grpc, containerPort: 7400 }
            - { name: status, containerPort: 9400 }
          startupProbe:
            httpGet: { path: /livez, port: status }
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /livez, port: status }
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 3
          # Not ready while it lacks data: then no other node may be drained.
          readinessProbe:
            httpGet: { path: /readyz/data, port: status }
            # A restarted pod has a new address, and names are cached for up to 30 seconds. Until then the others cannot
            # reach it. `minReadySeconds` would not do: drains ignore it, and so do rollouts of older Kubernetes versions.
            initialDelaySeconds: 35
            periodSeconds: 5
            timeoutSeconds: 2
            failureThreshold: 2
          lifecycle:
            preStop:
              # New clients stop coming before the node refuses them.
              exec: { command: [sleep, "5"] }
          # `kubectl describe pod` then shows why a node did not start.
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: 500m, memory: 512Mi }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi }
