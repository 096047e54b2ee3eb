# Generated from the Helm chart by k8s/scripts/generate.sh.
# The jobs of this file are templates, which k8s/scripts/pim.sh and run-job.sh start. None runs on a schedule, or when it is installed.
# This one initializes the regions before a first start with kustomize. It does not read the vault, so never run it after a loss of all regions.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: orleanspim-region-init
spec:
  suspend: true
  schedule: "0 0 1 1 *"
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        metadata:
          labels:
            app.kubernetes.io/name: region-init
            azure.workload.identity/use: "true"
            orleanspim/regions: "true"
        spec:
          serviceAccountName: orleanspim-silo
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
            - name: init
              image: orleanspim/node
              envFrom:
                - configMapRef:
                    name: orleanspim-silo
                - secretRef:
                    name: orleanspim-silo
              env:
                - name: Pim__Role
                  value: init
                - name: PIM_KUBERNETES_NAMESPACE
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.namespace
              resources:
                requests:
                  cpu: 100m
                  memory: 256Mi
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
              emptyDir: {}
---
# Runs one command of `pim` with the silos' settings and credentials: the doctor, or a recovery that needs no running silo.
# The Secret orleanspim-vault-reader holds the vault's settings with a credential for read and list, and the recovery key. It exists only during a recovery.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: orleanspim-recovery
spec:
  suspend: true
  schedule: "0 0 1 1 *"
  jobTemplate:
    metadata:
      labels:
        app.kubernetes.io/name: recovery
    spec:
      backoffLimit: 0
      ttlSecondsAfterFinished: 604800
      template:
        metadata:
          labels:
            app.kubernetes.io/name: recovery
            azure.workload.identity/use: "true"
            orleanspim/regions: "true"
        spec:
          serviceAccountName: orleanspim-silo
          restartPolicy: Never
          # `pim.sh stop` forbids all pods without a deadline. This one is a year.
          activeDeadlineSeconds: 31536000
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 1654
            runAsGroup: 1654
            fsGroup: 1654
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: pim
              image: orleanspim/node
              command: [dotnet, /app/pim/pim.dll]
              args: [doctor]
              envFrom:
                - configMapRef:
                    name: orleanspim-silo
                # The keys may be what is lost.
                - secretRef:
                    name: orleanspim-silo
                    optional: true
                - secretRef:
                    name: orleanspim-vault-reader
                    optional: true
              env:
                - name: PIM_NODE
                  value: /app/OrleansPim.Silo.dll
                - name: Pim__Vault__ScratchPath
                  value: /scratch
                - name: PIM_KUBERNETES_NAMESPACE
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.namespace
              # It requests little, so that the doctor finds a machine at once.
              resources:
                requests:
                  cpu: 100m
                  memory: 256Mi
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
                - name: reader
                  mountPath: /reader
                  readOnly: true
                - name: credentials
                  mountPath: /credentials
                  readOnly: true
          volumes:
            # One file for each store that has no identity. A new credential needs no restart.
            - name: credentials
              secret:
                secretName: orleanspim-credentials
                optional: true
            - name: reader
              secret:
                secretName: orleanspim-vault-reader
                optional: true
            - name: temporary
              emptyDir: {}
            - name: scratch
              emptyDir:
                sizeLimit: 64Gi
---
# A full restore from the vault into empty regions, after all were lost. An interrupted restore resumes. It needs the Secret orleanspim-vault-reader.
# A repair, which copies what the regions of a running deployment lack, uses this template too.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: orleanspim-vault-restore
spec:
  suspend: true
  schedule: "0 0 1 1 *"
  jobTemplate:
    metadata:
      labels:
        app.kubernetes.io/name: vault-restore
    spec:
      # Each index restores one shard of the subscribers. The count in Pim__Restore__Shard must equal `completions`.
      completionMode: Indexed
      completions: 8
      # Running shards take over the first phase of those that find no machine. These then copy their photos after the others.
      parallelism: 8
      backoffLimitPerIndex: 6
      podFailurePolicy:
        rules:
          # A drain or a preemption is no failure of the job.
          - action: Ignore
            onPodConditions:
              - type: DisruptionTarget
                status: "True"
          # An invalid setting (2), a refusal (3) or data that the vault lacks (8) needs an operator: a retry would end in the same way.
          # The other shards continue.
          - action: FailIndex
            onExitCodes:
              operator: In
              values: [2, 3, 8]
      template:
        metadata:
          labels:
            app.kubernetes.io/name: vault-restore
            azure.workload.identity/use: "true"
            orleanspim/regions: "true"
        spec:
          serviceAccountName: orleanspim-silo
          priorityClassName: orleanspim-restore
          restartPolicy: Never
          # `pim.sh stop` forbids all pods without a deadline. This one is a year.
          activeDeadlineSeconds: 31536000
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 1654
            runAsGroup: 1654
            fsGroup: 1654
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: restore
              image: orleanspim/node
              envFrom:
                - configMapRef:
                    name: orleanspim-silo
                - secretRef:
                    name: orleanspim-silo
                - secretRef:
                    name: orleanspim-vault-reader
              env:
                - name: Pim__Role
                  value: restore
                - name: SHARD_INDEX
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.annotations['batch.kubernetes.io/job-completion-index']
                - name: Pim__Restore__Shard
                  value: $(SHARD_INDEX)/8
                - name: Pim__Vault__ScratchPath
                  value: /scratch
                - name: PIM_KUBERNETES_NAMESPACE
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.namespace
              resources:
                limits:
                  memory: 1Gi
                requests:
                  cpu: 500m
                  ephemeral-storage: 64Gi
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
                - name: reader
                  mountPath: /reader
                  readOnly: true
                - name: credentials
                  mountPath: /credentials
                  readOnly: true
          volumes:
            # One file for each store that has no identity. A new credential needs no restart.
            - name: credentials
              secret:
                secretName: orleanspim-credentials
                optional: true
            - name: reader
              secret:
                secretName: orleanspim-vault-reader
            - name: temporary
              emptyDir: {}
            - name: scratch
              emptyDir:
                sizeLimit: 64Gi
