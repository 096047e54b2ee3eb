# Generated from the Helm chart by k8s/scripts/generate.sh.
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
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: orleanspim-vault
automountServiceAccountToken: false
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: orleanspim-vault-pruner
automountServiceAccountToken: false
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
# The vault process, which runs the backups. It has its own namespace, so access to its secrets is separate from access to those of silos and gateways.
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
      serviceAccountName: orleanspim-vault
      priorityClassName: orleanspim-vault
      terminationGracePeriodSeconds: 45
      automountServiceAccountToken: false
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
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 2
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 100m
              ephemeral-storage: 16Gi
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
            - name: credentials
              mountPath: /credentials
              readOnly: true
      volumes:
        - name: scratch
          emptyDir:
            sizeLimit: 16Gi
        - name: temporary
          emptyDir:
            medium: Memory
            sizeLimit: 64Mi
        # One file for each store that has no identity. A new credential needs no restart.
        - name: credentials
          secret:
            secretName: orleanspim-vault-credentials
            optional: true
---
# Monthly pruning, the only job that may delete in the vault.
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
          serviceAccountName: orleanspim-vault-pruner
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 1654
            runAsGroup: 1654
            fsGroup: 1654
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: pruner
              image: orleanspim/node
              envFrom:
                # With kustomize, the Secret has the vault's location too.
                - configMapRef:
                    name: orleanspim-vault-pruner
                    optional: true
                - secretRef:
                    name: orleanspim-vault-pruner
              env:
                - name: Pim__Role
                  value: prune
                - name: Pim__Vault__ScratchPath
                  value: /scratch
              resources:
                limits:
                  memory: 1Gi
                requests:
                  cpu: 100m
                  ephemeral-storage: 16Gi
                  memory: 512Mi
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
                - name: credentials
                  mountPath: /credentials
                  readOnly: true
          volumes:
            - name: scratch
              emptyDir:
                sizeLimit: 16Gi
            - name: temporary
              emptyDir: {}
            # One file for each store that has no identity. A new credential needs no restart.
            - name: credentials
              secret:
                secretName: orleanspim-vault-pruner-credentials
                optional: true
