# Templates for jobs that an operator starts by hand. None runs on a schedule.
#   k8s/scripts/run-job.sh orleanspim-east region-init
---
# Run once, before the first start: creates the containers and initializes the regions. Creates nothing where a deployment has existed.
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
          automountServiceAccountToken: false
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 1654
            runAsGroup: 1654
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
            - name: credentials
              secret:
                secretName: orleanspim-credentials
                optional: true
            - name: temporary
              emptyDir: {}
---
# Full restore from the vault into empty regions, after all were lost. Follow the steps in docs/recover/full-restore.md. An interrupted restore resumes.
# `run-job.sh NAMESPACE vault-repair` uses this template too, to copy what the regions of a running deployment lack.
# The Secret orleanspim-vault-reader holds Pim__Vault__Azure__ContainerUri with a SAS token for read and list, and the vault's recovery key if it has one.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: orleanspim-vault-restore
spec:
  suspend: true
  schedule: "0 0 1 1 *"
  jobTemplate:
    spec:
      # Each index restores one shard of the subscribers. To change the number of shards, change `completions` and the count in Pim__Restore__Shard.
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
          automountServiceAccountToken: false
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 1654
            runAsGroup: 1654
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
              # Sized for 100,000 subscribers; see docs/deploy/kubernetes.md. Pim__Vault__RestoreCores in k8s/vault/vault.env is the CPU of all shards.
              resources:
                requests:
                  cpu: 500m
                  memory: 512Mi
                  ephemeral-storage: 64Gi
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
                - name: credentials
                  mountPath: /credentials
                  readOnly: true
          volumes:
            - name: credentials
              secret:
                secretName: orleanspim-credentials
                optional: true
            - name: temporary
              emptyDir: {}
            - name: scratch
              emptyDir:
                sizeLimit: 64Gi
