# kustomization.yaml copies the spec of each object from the one without "-canary" in its name.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orleanspim-silo-canary
  labels:
    app.kubernetes.io/name: silo-canary
    app.kubernetes.io/part-of: orleanspim
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: orleanspim-silo-canary
  labels:
    app.kubernetes.io/name: silo-canary
    app.kubernetes.io/part-of: orleanspim
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orleanspim-gateway-canary
  labels:
    app.kubernetes.io/name: gateway-canary
    app.kubernetes.io/part-of: orleanspim
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: orleanspim-gateway-canary
  labels:
    app.kubernetes.io/name: gateway-canary
    app.kubernetes.io/part-of: orleanspim
---
apiVersion: v1
kind: Service
metadata:
  name: orleanspim-gateway-canary
  labels:
    app.kubernetes.io/name: gateway-canary
    app.kubernetes.io/part-of: orleanspim
