# The backup vault: one per deployment, however many clusters it has. kubectl apply -k k8s/vault
# It has its own secrets: new-secrets.sh writes vault.secrets and pruner.secrets into this folder.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: orleanspim-vault
resources:
  - namespace.yaml
  - vault.yaml
components:
  - ../image
configMapGenerator:
  - name: orleanspim-vault
    envs:
      - vault.env
secretGenerator:
  - name: orleanspim-vault
    envs:
      - vault.secrets
  - name: orleanspim-vault-pruner
    envs:
      - pruner.secrets
