# Resources common to all clusters. An overlay adds the image location, the regions, the host name and the secrets.
# ConfigMap and Secret names end with a hash of their content, so a change replaces the pods that use them.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - silo.yaml
  - gateway.yaml
  - route.yaml
  - collector.yaml
  - tasks.yaml
  - network.yaml
labels:
  - pairs:
      app.kubernetes.io/part-of: orleanspim
    includeSelectors: false
configMapGenerator:
  - name: orleanspim-silo
    envs:
      - silo.env
  - name: orleanspim-gateway
    envs:
      - gateway.env
