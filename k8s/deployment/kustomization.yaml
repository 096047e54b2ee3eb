# The regions and secrets of one deployment, shared by all its clusters. docs/deploy/kubernetes.md explains what to fill in.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../base
components:
  - ../image
configMapGenerator:
  - name: orleanspim-silo
    behavior: merge
    envs:
      - regions.env
    # Silos report it when the vault process stops answering. They have no credential for the vault.
    literals:
      - Pim__Vault__Url=http://orleanspim-vault.orleanspim-vault:8081
  # The garbage collector's own identities, which have delete permission.
  - name: orleanspim-collector
    envs:
      - collector.env
secretGenerator:
  - name: orleanspim-silo
    envs:
      - silo.secrets
  - name: orleanspim-gateway
    envs:
      - gateway.secrets
