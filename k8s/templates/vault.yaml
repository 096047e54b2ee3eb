{{- if and .Values.vault.enabled (not .Values.trial.enabled) }}
{{- $namespace := .Values.vault.namespace }}
{{- $usesIdentity := false }}
{{- range $store := (include "orleanspim.stores" . | fromYaml).list }}
  {{- $identities := pick ($store.identities | default dict) "vault" "pruner" }}
  {{- if and $store.azure $identities }}{{ $usesIdentity = true }}{{ end }}
{{- end }}
# The vault process, which runs the backups. It has its own namespace, so access to its secrets is separate from access to those of silos and gateways.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orleanspim-vault
  namespace: {{ $namespace }}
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
        {{- if $usesIdentity }}
        azure.workload.identity/use: "true"
        {{- end }}
      annotations:
        {{- include "orleanspim.scrape" . | nindent 8 }}
        orleanspim/settings: {{ include "orleanspim.vaultData" . | sha256sum | quote }}
    spec:
      serviceAccountName: orleanspim-vault
      priorityClassName: orleanspim-vault
      terminationGracePeriodSeconds: 45
      {{- include "orleanspim.pod" . | nindent 6 }}
      containers:
        - name: vault
          image: {{ include "orleanspim.image" . }}
          envFrom:
            - configMapRef:
                name: orleanspim-vault
            - secretRef:
                name: {{ .Values.secrets.vault }}
          env:
            - name: Pim__Role
              value: vault
          ports:
            - name: admin
              containerPort: 8081
          {{- include "orleanspim.probes" 10 | nindent 10 }}
          {{- include "orleanspim.resourcesWithScratch" .Values.vault | nindent 10 }}
          {{- include "orleanspim.containerSecurity" . | nindent 10 }}
          volumeMounts:
            - name: temporary
              mountPath: /tmp
            - name: scratch
              mountPath: /scratch
            {{- include "orleanspim.credentialMounts" . | nindent 12 }}
      volumes:
        - name: scratch
          emptyDir:
            sizeLimit: {{ .Values.vault.scratch }}
        - name: temporary
          emptyDir:
            medium: Memory
            sizeLimit: 64Mi
        {{- include "orleanspim.credentialVolumes" (dict "root" . "secret" .Values.secrets.vaultCredentials) | nindent 8 }}
---
{{ include "orleanspim.account" (dict "name" "vault" "namespace" $namespace) }}
---
# Silos use this service to ask when the backup was last complete.
apiVersion: v1
kind: Service
metadata:
  name: orleanspim-vault
  namespace: {{ $namespace }}
spec:
  selector:
    app.kubernetes.io/name: vault
  ports:
    - name: admin
      port: 8081
      targetPort: admin
---
# Monthly pruning, the only job that may delete in the vault.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: orleanspim-vault-pruner
  namespace: {{ $namespace }}
spec:
  schedule: {{ quote .Values.pruner.schedule }}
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
            {{- if $usesIdentity }}
            azure.workload.identity/use: "true"
            {{- end }}
        spec:
          serviceAccountName: orleanspim-vault-pruner
          restartPolicy: Never
          {{- include "orleanspim.pod" . | nindent 10 }}
          containers:
            - name: pruner
              image: {{ include "orleanspim.image" . }}
              envFrom:
                # With kustomize, the Secret has the vault's location too.
                - configMapRef:
                    name: orleanspim-vault-pruner
                    optional: true
                - secretRef:
                    name: {{ .Values.secrets.pruner }}
              env:
                - name: Pim__Role
                  value: prune
                - name: Pim__Vault__ScratchPath
                  value: /scratch
              {{- include "orleanspim.resourcesWithScratch" (dict "resources" .Values.pruner.resources "scratch" .Values.vault.scratch) | nindent 14 }}
              {{- include "orleanspim.containerSecurity" . | nindent 14 }}
              volumeMounts:
                - name: temporary
                  mountPath: /tmp
                - name: scratch
                  mountPath: /scratch
                {{- include "orleanspim.credentialMounts" . | nindent 16 }}
          volumes:
            - name: scratch
              emptyDir:
                sizeLimit: {{ .Values.vault.scratch }}
            - name: temporary
              emptyDir: {}
            {{- include "orleanspim.credentialVolumes" (dict "root" . "secret" .Values.secrets.prunerCredentials) | nindent 12 }}
---
{{ include "orleanspim.account" (dict "name" "vault-pruner" "namespace" $namespace) }}
---
# Egress to DNS and blob storage; ingress from operators, Prometheus and silos. All other traffic is denied.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orleanspim-vault
  namespace: {{ $namespace }}
spec:
  podSelector: {}
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - from:
        {{- include "orleanspim.operators" . | nindent 8 }}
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
        {{- include "orleanspim.storagePorts" . | trim | nindent 8 }}
{{- end }}
