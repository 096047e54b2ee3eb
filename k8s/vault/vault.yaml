# The vault process, which runs the backups. It has its own namespace, so access to its secrets is separate from access to those of silos and gateways.
apiVersion: v1
kind: Namespace
metadata:
  name: orleanspim-vault
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orleanspim-vault
  labels:
    app.kubernetes.io/name: vault
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: vault
  template:
    metadata:
      labels:
        app.kubernetes.io/name: vault
        # Prometheus scrapes the pods that have this label.
        app.kubernetes.io/part-of: orleanspim
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8081"
        prometheus.io/path: /metrics
    spec:
      priorityClassName: orleanspim-vault
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: vault
          image: orleanspim/node
          envFrom:
            - configMapRef:
                name: orleanspim-vault
            - secretRef:
                name: orleanspim-vault
          env:
            - name: Pim__Role
              value: vault
          ports:
            - name: admin
              containerPort: 8081
          livenessProbe:
            httpGet:
              path: /health/live
              port: admin
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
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
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 2
          # Sized for 100,000 subscribers with their photos; see docs/deploy/kubernetes.md.
          resources:
            requests:
              cpu: 100m
              memory: 1Gi
              ephemeral-storage: 16Gi
            limits:
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: temporary
              mountPath: /tmp
            - name: scratch
              mountPath: /scratch
      volumes:
        - name: scratch
          emptyDir:
            sizeLimit: 16Gi
        - name: temporary
          emptyDir:
            medium: Memory
            sizeLimit: 64Mi
---
# Silos use this service to ask when the backup was last complete.
apiVersion: v1
kind: Service
metadata:
  name: orleanspim-vault
spec:
  selector:
    app.kubernetes.io/name: vault
  ports:
    - name: admin
      port: 8081
      targetPort: admin
---
# Monthly pruning, the only job that may delete in the vault. The Secret orleanspim-vault-pruner holds Pim__Vault__Azure__ContainerUri with a SAS token
# that can delete, and Pim__Vault__RecoveryKeys__0 if the vault process has it.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: orleanspim-vault-pruner
spec:
  schedule: "17 3 1 * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      podFailurePolicy:
        rules:
          # A drain or a preemption is no failure of the job.
          - action: Ignore
            onPodConditions:
              - type: DisruptionTarget
                status: "True"
          # An invalid setting (2) or a refusal (3) needs an operator: a retry would fail in the same way.
          - action: FailJob
            onExitCodes:
              operator: In
              values: [2, 3]
      template:
        metadata:
          labels:
            app.kubernetes.io/name: vault-pruner
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 1654
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: pruner
              image: orleanspim/node
              envFrom:
                - secretRef:
                    name: orleanspim-vault-pruner
              env:
                - name: Pim__Role
                  value: prune
                - name: Pim__Vault__ScratchPath
                  value: /scratch
              resources:
                requests:
                  cpu: 100m
                  memory: 512Mi
                  ephemeral-storage: 16Gi
                limits:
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
                - name: scratch
                  mountPath: /scratch
          volumes:
            - name: scratch
              emptyDir:
                sizeLimit: 16Gi
            - name: temporary
              emptyDir: {}
---
# Egress to DNS and blob storage; ingress from operators, Prometheus and silos. All other traffic is denied.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orleanspim-vault
spec:
  podSelector: {}
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              orleanspim/operators: "true"
        - namespaceSelector: {}
          podSelector:
            matchLabels:
              app.kubernetes.io/part-of: orleanspim
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [silo, silo-canary, collector]}
      ports:
        - port: 8081
          protocol: TCP
  egress:
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
        - port: 443
          protocol: TCP
