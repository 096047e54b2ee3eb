# Allows outbound mail, push messages and external calendars. To enable it, fill in outbound.env and add these lines to an overlay:
#   components:
#     - ../../outbound
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network.yaml
configMapGenerator:
  - name: orleanspim-silo
    behavior: merge
    envs:
      - outbound.env
  - name: orleanspim-gateway
    behavior: merge
    envs:
      - outbound.env
