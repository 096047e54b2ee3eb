# Generated from the Helm chart by k8s/scripts/generate.sh.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: orleanspim-silo
spec:
  minAvailable: 2
  # A pod that is not ready serves no requests, so it must not block a node drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: silo
---
# The identities of the regions trust this service account.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: orleanspim-silo
automountServiceAccountToken: false
---
# Gateways discover silos through this service.
apiVersion: v1
kind: Service
metadata:
  name: orleanspim-silo
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: silo
  ports:
    - name: orleans
      port: 30000
      targetPort: orleans
---
apiVersion: v1
kind: Service
metadata:
  name: orleanspim-admin
spec:
  # Pods are not ready while no quorum answers, which is when `pim status` is needed most.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: silo
  ports:
    - name: admin
      port: 8081
      targetPort: admin
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orleanspim-silo
  labels:
    app.kubernetes.io/name: silo
  annotations:
    # For scripts/pim.sh.
    orleanspim/vault-namespace: orleanspim-vault
spec:
  replicas: 3
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: silo
  template:
    metadata:
      labels:
        app.kubernetes.io/name: silo
        # Prometheus scrapes the pods that have this label.
        app.kubernetes.io/part-of: orleanspim
        azure.workload.identity/use: "true"
        orleanspim/regions: "true"
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8081"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: orleanspim-silo
      priorityClassName: orleanspim
      terminationGracePeriodSeconds: 45
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        seccompProfile:
          type: RuntimeDefault
      # Spreads the pods over machines, and over zones where possible.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          matchLabelKeys:
            - pod-template-hash
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: silo
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: silo
      containers:
        - name: silo
          image: orleanspim/node
          envFrom:
            - configMapRef:
                name: orleanspim-silo
            - secretRef:
                name: orleanspim-silo
          env:
            - name: Pim__Role
              value: silo
            # Other pods reach this silo at its pod IP.
            - name: Pim__Silo__Address
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            # Without a CPU limit, .NET would size its threads, and the service its queues, for all cores of the machine.
            - name: DOTNET_PROCESSOR_COUNT
              value: "4"
          ports:
            - name: admin
              containerPort: 8081
            - name: silo
              containerPort: 11111
            - name: orleans
              containerPort: 30000
          # Liveness depends on no store and no other process.
          livenessProbe:
            httpGet:
              path: /health/live
              port: admin
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          # A process does not answer while it waits for its regions, which may take long.
          startupProbe:
            httpGet:
              path: /health/live
              port: admin
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 120
          readinessProbe:
            httpGet:
              path: /health/ready
              port: admin
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 2
          # Callers need time to learn that this pod is terminating before it drains.
          lifecycle:
            preStop:
              sleep:
                seconds: 10
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: temporary
              mountPath: /tmp
            - name: credentials
              mountPath: /credentials
              readOnly: true
      volumes:
        # One file for each store that has no identity. A new credential needs no restart.
        - name: credentials
          secret:
            secretName: orleanspim-credentials
            optional: true
        - name: temporary
          emptyDir:
            medium: Memory
            sizeLimit: 64Mi
