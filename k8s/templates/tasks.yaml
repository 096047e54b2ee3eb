{{- if not .Values.trial.enabled }}
{{- $credentials := include "orleanspim.credentialVolumes" (dict "root" . "secret" .Values.secrets.siloCredentials) }}
# The jobs of this file are templates, which k8s/scripts/pim.sh and run-job.sh start. None runs on a schedule, or when it is installed.
# This one initializes the regions before a first start with kustomize. It does not read the vault, so never run it after a loss of all regions.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: orleanspim-region-init
  namespace: {{ .Release.Namespace }}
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
          {{- include "orleanspim.pod" . | nindent 10 }}
          containers:
            - name: init
              image: {{ include "orleanspim.image" . }}
              envFrom:
                - configMapRef:
                    name: orleanspim-silo
                - secretRef:
                    name: {{ .Values.secrets.silo }}
              env:
                - name: Pim__Role
                  value: init
                {{- include "orleanspim.namespaceVariable" . | nindent 16 }}
              resources:
                requests:
                  cpu: 100m
                  memory: 256Mi
                limits:
                  memory: 1Gi
              {{- include "orleanspim.containerSecurity" . | nindent 14 }}
              volumeMounts:
                - name: temporary
                  mountPath: /tmp
                {{- include "orleanspim.credentialMounts" . | nindent 16 }}
          volumes:
            {{- $credentials | nindent 12 }}
            - name: temporary
              emptyDir: {}
---
# Runs one command of `pim` with the silos' settings and credentials: the doctor, or a recovery that needs no running silo.
# The Secret orleanspim-vault-reader holds the vault's settings with a credential for read and list, and the recovery key. It exists only during a recovery.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: orleanspim-recovery
  namespace: {{ .Release.Namespace }}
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
          {{- include "orleanspim.runsWhileStopped" . | nindent 10 }}
          {{- include "orleanspim.pod" . | nindent 10 }}
          containers:
            - name: pim
              image: {{ include "orleanspim.image" . }}
              command: [dotnet, /app/pim/pim.dll]
              args: [doctor]
              envFrom:
                - configMapRef:
                    name: orleanspim-silo
                # The keys may be what is lost.
                - secretRef:
                    name: {{ .Values.secrets.silo }}
                    optional: true
                - secretRef:
                    name: orleanspim-vault-reader
                    optional: true
              env:
                - name: PIM_NODE
                  value: /app/OrleansPim.Silo.dll
                - name: Pim__Vault__ScratchPath
                  value: /scratch
                {{- include "orleanspim.namespaceVariable" . | nindent 16 }}
              # It requests little, so that the doctor finds a machine at once.
              resources:
                requests:
                  cpu: 100m
                  memory: 256Mi
                limits:
                  memory: 2Gi
              {{- include "orleanspim.containerSecurity" . | nindent 14 }}
              volumeMounts:
                - name: temporary
                  mountPath: /tmp
                - name: scratch
                  mountPath: /scratch
                - name: reader
                  mountPath: /reader
                  readOnly: true
                {{- include "orleanspim.credentialMounts" . | nindent 16 }}
          volumes:
            {{- $credentials | nindent 12 }}
            - name: reader
              secret:
                secretName: orleanspim-vault-reader
                optional: true
            - name: temporary
              emptyDir: {}
            - name: scratch
              emptyDir:
                sizeLimit: {{ .Values.restore.scratch }}
---
# A full restore from the vault into empty regions, after all were lost. An interrupted restore resumes. It needs the Secret orleanspim-vault-reader.
# A repair, which copies what the regions of a running deployment lack, uses this template too.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: orleanspim-vault-restore
  namespace: {{ .Release.Namespace }}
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
      completions: {{ .Values.restore.shards }}
      # Running shards take over the first phase of those that find no machine. These then copy their photos after the others.
      parallelism: {{ include "orleanspim.restoreParallelism" . }}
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
          {{- include "orleanspim.runsWhileStopped" . | nindent 10 }}
          {{- include "orleanspim.pod" . | nindent 10 }}
          containers:
            - name: restore
              image: {{ include "orleanspim.image" . }}
              envFrom:
                - configMapRef:
                    name: orleanspim-silo
                - secretRef:
                    name: {{ .Values.secrets.silo }}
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
                  value: $(SHARD_INDEX)/{{ .Values.restore.shards }}
                - name: Pim__Vault__ScratchPath
                  value: /scratch
                {{- include "orleanspim.namespaceVariable" . | nindent 16 }}
              {{- include "orleanspim.resourcesWithScratch" .Values.restore | nindent 14 }}
              {{- include "orleanspim.containerSecurity" . | nindent 14 }}
              volumeMounts:
                - name: temporary
                  mountPath: /tmp
                - name: scratch
                  mountPath: /scratch
                - name: reader
                  mountPath: /reader
                  readOnly: true
                {{- include "orleanspim.credentialMounts" . | nindent 16 }}
          volumes:
            {{- $credentials | nindent 12 }}
            - name: reader
              secret:
                secretName: orleanspim-vault-reader
            - name: temporary
              emptyDir: {}
            - name: scratch
              emptyDir:
                sizeLimit: {{ .Values.restore.scratch }}
{{- end }}
