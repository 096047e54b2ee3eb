apiVersion: v1
kind: Namespace
metadata:
  name: orleanspim-vault
  labels:
    pod-security.kubernetes.io/enforce: restricted
