# Under resource pressure, other pods are evicted before those that serve phones.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: orleanspim
value: 1000000
description: Silos and gateways, and whatever brings people back.
