# Peer discovery. It includes nodes that are not ready, since a node becomes ready only after joining.
apiVersion: v1
kind: Service
metadata:
  name: starling-peers
  namespace: starling
  labels: {app.kubernetes.io/name: starling, app.kubernetes.io/part-of: starling}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: starling}
  ports:
    - {name: gossip, port: 7946, targetPort: gossip, protocol: UDP}
    - {name: peers, port: 7946, targetPort: peers, protocol: TCP}
---
# The address for clients.
apiVersion: v1
kind: Service
metadata:
  name: starling
  namespace: starling
  labels: {app.kubernetes.io/name: starling, app.kubernetes.io/part-of: starling}
spec:
  selector: {app.kubernetes.io/name: starling}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: starling
  namespace: starling
  labels: {app.kubernetes.io/name: starling, app.kubernetes.io/part-of: starling}
spec:
  # `replicas` is omitted because every apply would reset it. The set starts with one node; use `kubectl scale`.
  serviceName: starling-peers
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: starling}
  # Keep the volumes: one may hold the last copy of accepted readings that are not stored yet.
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  template:
    metadata:
      labels: {app.kubernetes.io/name: starling, app.kubernetes.io/part-of: starling}
    spec:
      # Otherwise Services would inject variables such as STARLING_PORT, which are not settings of a node.
      enableServiceLinks: false
      automountServiceAccountToken: false
      # Covers preStop, and up to five seconds to store pending readings and hand over slots.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      # A spread constraint on the zone would stop the spreading over machines where no machine has a zone.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 50
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: starling}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: starling}
      containers:
        - name: node
          image: starling:latest
          imagePullPolicy: IfNotPresent
          args: [node]
          env:
            - name: STARLING_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # The second copy of a reading goes to another machine, and to another zone if there is one.
            - name: STARLING_MACHINE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            # Kubernetes 1.35 and newer copy this label from the machine. Without it, the node has no zone.
            - name: STARLING_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            # In an IPv6-only cluster, use [$(POD_IP)]:7946, and [::] instead of 0.0.0.0.
            - {name: STARLING_ADVERTISE, value: "$(POD_IP):7946"}
            - {name: STARLING_GOSSIP, value: "0.0.0.0:7946"}
            - {name: STARLING_HTTP, value: "0.0.0.0:8080"}
            - {name: STARLING_JOIN, value: "starling-peers:7946"}
            - {name: STARLING_CLUSTER_KEY_FILE, value: /run/secrets/starling/cluster-key}
            - {name: STARLING_STORE_FILE, value: /run/secrets/starling/store-url}
            - {name: STARLING_LEASE_FILE, value: /run/secrets/starling/lease-url}
            # Digests of the valid API keys. Nodes reload the file when the Secret changes.
            - {name: STARLING_API_KEYS_FILE, value: /run/secrets/starling/api-keys}
            # The volume also holds as much for copies of other nodes' logs, and damaged segments.
            - {name: STARLING_LOG_LIMIT, value: 768MiB}
          ports:
            - {name: http, containerPort: 8080}
            - {name: gossip, containerPort: 7946, protocol: UDP}
            - {name: peers, containerPort: 7946, protocol: TCP}
          startupProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 1
            timeoutSeconds: 2
            # A node listens once its store is ready, and may wait five minutes for another node's migration.
            failureThreshold: 330
          # Neither probe depends on the store or Redis: a node still accepts and scores readings without them.
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 3
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
            # Pauses a rollout for ten seconds after each pod. Parallel pod management ignores minReadySeconds.
            successThreshold: 5
          lifecycle:
            # Lets traffic move away before the node stops accepting readings. Needs Kubernetes 1.30 or newer.
            preStop:
              sleep: {seconds: 5}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: 250m, memory: 128Mi}
            limits: {memory: 512Mi}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: secrets, mountPath: /run/secrets/starling, readOnly: true}
      volumes:
        # Mount the whole volume: a file mounted by subPath is never updated.
        - name: secrets
          projected:
            defaultMode: 0440
            sources:
              - secret: {name: starling-node}
              - secret: {name: starling-api-keys}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 2Gi}}
