# The cluster of one cloud region. All overlays serve the same subscribers from the same three region stores.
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
        value: east.pim.example.com
      - op: replace
        path: /spec/gatewayClassName
        value: eg
