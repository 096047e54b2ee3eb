# The image of the canary. Only kustomize reads this object; it is not sent to Kubernetes.
apiVersion: v1
kind: ConfigMap
metadata:
  name: orleanspim-canary
  annotations:
    config.kubernetes.io/local-config: "true"
data:
  image: registry.example.com/orleanspim/node:NEW
