apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: tally
spec:
  serviceName: tally
  replicas: 1
  # A node gets a new image when its pod is deleted. With the other strategy all three nodes would restart at once,
  # because each StatefulSet knows only its own pod. docs/containers.md describes how to restart the nodes one after the
  # other.
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      app.kubernetes.io/name: tally
  template:
    metadata:
      labels:
        app.kubernetes.io/name: tally
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Before it stops, a node transfers its leadership and flushes its disk.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: node
          image: tally
          ports:
            - { name: api, containerPort: 7100 }
            - { name: peers, containerPort: 7101 }
            - { name: operations, containerPort: 7102 }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          # This check does not depend on other nodes. Otherwise a network failure would restart all of them.
          startupProbe:
            httpGet: { path: /livez, port: operations }
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: { path: /livez, port: operations }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # The disruption budget counts ready pods, so a node must not be ready before it has rejoined the others.
          readinessProbe:
            httpGet: { path: /readyz, port: operations }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources:
            requests: { cpu: "1", memory: 512Mi }
            limits: { memory: 2Gi }
          volumeMounts:
            - { name: configuration, mountPath: /etc/tally, readOnly: true }
            - { name: data, mountPath: /var/lib/tally }
      volumes:
        - name: configuration
          secret:
            secretName: tally
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOncePod]
        resources:
          requests:
            storage: 20Gi
---
# The name that other nodes use for this one. It must resolve before the node is ready, because nodes need each other to
# become ready.
apiVersion: v1
kind: Service
metadata:
  name: tally
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: tally
  ports:
    - { name: api, port: 7100 }
    - { name: peers, port: 7101 }
    - { name: operations, port: 7102 }
---
# The address of this node for outside callers. Administrators and the pages call each node separately. It must work
# before the node is ready, for `tally cluster init`.
apiVersion: v1
kind: Service
metadata:
  name: tally-outside
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: tally
  ports:
    - { name: https, port: 443, targetPort: api }
    # For cards that were printed with this port. A guest network may block it.
    - { name: api, port: 7100 }
