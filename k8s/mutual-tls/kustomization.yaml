# Mutual TLS between silos and gateways. To enable it, add these lines to an overlay before its first start:
#   components:
#     - ../../mutual-tls
# new-certificates.sh creates the files. The Secret's name has no hash, so new certificates are used without a restart.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
secretGenerator:
  - name: orleanspim-cluster-certificate
    options:
      disableNameSuffixHash: true
    files:
      - tls.crt
      - tls.key
      - ca.crt
patches:
  - target:
      kind: Deployment
      name: orleanspim-silo
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value:
          name: PIM_KUBERNETES_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
  - target:
      kind: Deployment
      name: orleanspim-(silo|gateway)
    patch: |-
      - op: add
        path: /spec/template/spec/volumes/-
        value:
          name: cluster-certificate
          secret:
            secretName: orleanspim-cluster-certificate
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value:
          name: cluster-certificate
          mountPath: /certificates
          readOnly: true
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value:
          name: Pim__Cluster__Certificate__Path
          value: /certificates/tls.crt
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value:
          name: Pim__Cluster__Certificate__KeyPath
          value: /certificates/tls.key
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value:
          name: Pim__Cluster__Certificate__AuthorityPath
          value: /certificates/ca.crt
  # The silo that joins to collect garbage.
  - target:
      kind: CronJob
      name: orleanspim-collector
    patch: |-
      - op: add
        path: /spec/jobTemplate/spec/template/spec/volumes/-
        value:
          name: cluster-certificate
          secret:
            secretName: orleanspim-cluster-certificate
      - op: add
        path: /spec/jobTemplate/spec/template/spec/initContainers/0/volumeMounts/-
        value:
          name: cluster-certificate
          mountPath: /certificates
          readOnly: true
      - op: add
        path: /spec/jobTemplate/spec/template/spec/initContainers/0/env/-
        value:
          name: PIM_KUBERNETES_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
      - op: add
        path: /spec/jobTemplate/spec/template/spec/initContainers/0/env/-
        value:
          name: Pim__Cluster__Certificate__Path
          value: /certificates/tls.crt
      - op: add
        path: /spec/jobTemplate/spec/template/spec/initContainers/0/env/-
        value:
          name: Pim__Cluster__Certificate__KeyPath
          value: /certificates/tls.key
      - op: add
        path: /spec/jobTemplate/spec/template/spec/initContainers/0/env/-
        value:
          name: Pim__Cluster__Certificate__AuthorityPath
          value: /certificates/ca.crt
