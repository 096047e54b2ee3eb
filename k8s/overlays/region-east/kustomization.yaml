# The cluster of one cloud region. All overlays serve the same subscribers from the same three region stores.
# Give all clusters the same host name, and send its traffic to one of them at a time (active/passive).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: orleanspim-east
resources:
  - namespace.yaml
  - ../../deployment
configMapGenerator:
  - name: orleanspim-silo
    behavior: merge
    literals:
      - Pim__Cluster__Id=east
  - name: orleanspim-gateway
    behavior: merge
    literals:
      - Pim__Cluster__Id=east
patches:
  - target:
      kind: Gateway
      name: orleanspim
    patch: |-
      - op: replace
        path: /spec/listeners/0/hostname
        value: pim.example.com
      - op: replace
        path: /spec/gatewayClassName
        value: eg
