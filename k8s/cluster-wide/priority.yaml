# Under resource pressure, other pods are evicted before those that serve phones.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: orleanspim
value: 1000000
description: Silos, gateways and the full restore.
---
# Lower priority than the pods that serve phones, higher than all others.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: orleanspim-vault
value: 900000
description: The vault process.
