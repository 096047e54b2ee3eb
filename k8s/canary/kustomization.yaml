# Silos and gateways of a new version beside those of one overlay. Set the overlay below, and the image in image.yaml.
# Apply this folder only with the label selectors in docs/operate/kubernetes.md, and never run `kubectl delete -k` on it: it contains the whole overlay.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../overlays/region-east
  - image.yaml
  - objects.yaml
patches:
  # A tenth of the requests goes to the new gateways. Applying the overlay again undoes this.
  - target: {kind: HTTPRoute, name: orleanspim}
    patch: |-
      - op: add
        path: /metadata/labels/orleanspim~1canary
        value: route
      - op: add
        path: /spec/rules/0/backendRefs/0/weight
        value: 9
      - op: add
        path: /spec/rules/0/backendRefs/-
        value: {name: orleanspim-gateway-canary, port: 80, weight: 1}
replacements:
  # The copies include the overlay's patches and components, so they have the same replicas, settings, secrets and certificates.
  - source: {kind: Deployment, name: orleanspim-silo, fieldPath: spec}
    targets:
      - select: {kind: Deployment, name: orleanspim-silo-canary}
        fieldPaths: [spec]
        options: {create: true}
  - source: {kind: PodDisruptionBudget, name: orleanspim-silo, fieldPath: spec}
    targets:
      - select: {kind: PodDisruptionBudget, name: orleanspim-silo-canary}
        fieldPaths: [spec]
        options: {create: true}
  - source: {kind: Deployment, name: orleanspim-gateway, fieldPath: spec}
    targets:
      - select: {kind: Deployment, name: orleanspim-gateway-canary}
        fieldPaths: [spec]
        options: {create: true}
  - source: {kind: PodDisruptionBudget, name: orleanspim-gateway, fieldPath: spec}
    targets:
      - select: {kind: PodDisruptionBudget, name: orleanspim-gateway-canary}
        fieldPaths: [spec]
        options: {create: true}
  - source: {kind: Service, name: orleanspim-gateway, fieldPath: spec}
    targets:
      - select: {kind: Service, name: orleanspim-gateway-canary}
        fieldPaths: [spec]
        options: {create: true}
  - source: {kind: Deployment, name: orleanspim-silo, fieldPath: metadata.namespace}
    targets:
      - select: {labelSelector: "app.kubernetes.io/name in (silo-canary,gateway-canary)"}
        fieldPaths: [metadata.namespace]
        options: {create: true}
  - source: {kind: ConfigMap, name: orleanspim-canary, fieldPath: data.image}
    targets:
      - select: {kind: Deployment, labelSelector: "app.kubernetes.io/name in (silo-canary,gateway-canary)"}
        fieldPaths: [spec.template.spec.containers.0.image]
  # The selectors of the running Deployments cannot be changed, so the canary's pods get another name.
  - source: {kind: Deployment, name: orleanspim-silo-canary, fieldPath: "metadata.labels.[app.kubernetes.io/name]"}
    targets:
      - select: {kind: Deployment, name: orleanspim-silo-canary}
        fieldPaths:
          - spec.selector.matchLabels.[app.kubernetes.io/name]
          - spec.template.metadata.labels.[app.kubernetes.io/name]
          - spec.template.spec.topologySpreadConstraints.*.labelSelector.matchLabels.[app.kubernetes.io/name]
      - select: {kind: PodDisruptionBudget, name: orleanspim-silo-canary}
        fieldPaths:
          - spec.selector.matchLabels.[app.kubernetes.io/name]
  - source: {kind: Deployment, name: orleanspim-gateway-canary, fieldPath: "metadata.labels.[app.kubernetes.io/name]"}
    targets:
      - select: {kind: Deployment, name: orleanspim-gateway-canary}
        fieldPaths:
          - spec.selector.matchLabels.[app.kubernetes.io/name]
          - spec.template.metadata.labels.[app.kubernetes.io/name]
          - spec.template.spec.topologySpreadConstraints.*.labelSelector.matchLabels.[app.kubernetes.io/name]
      - select: {kind: PodDisruptionBudget, name: orleanspim-gateway-canary}
        fieldPaths:
          - spec.selector.matchLabels.[app.kubernetes.io/name]
      - select: {kind: Service, name: orleanspim-gateway-canary}
        fieldPaths:
          - spec.selector.[app.kubernetes.io/name]
