{{- /* They outlive the release, because another cluster may use them. */}}
{{- if and .Values.priorityClasses (not .Values.trial.enabled) }}
# Under resource pressure, other pods are evicted before those that serve phones.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: orleanspim
  annotations: {helm.sh/resource-policy: keep}
value: 1000000
description: Silos and gateways.
---
# Lower priority than the pods that serve phones, higher than all others.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: orleanspim-vault
  annotations: {helm.sh/resource-policy: keep}
value: 900000
description: The vault process.
---
# A restore runs for days. It must give way to the pods that serve phones and back them up, and resumes when it gets a machine again.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: orleanspim-restore
  annotations: {helm.sh/resource-policy: keep}
value: 800000
description: The full restore and the repair.
{{- end }}
