# Objects that all namespaces of a Kubernetes cluster share. Apply them once, before any overlay: kubectl apply -k k8s/cluster-wide
# They belong to no overlay, so that deleting one OrleansPim cluster leaves the others able to create pods.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - priority.yaml
