# The backup vault: one per deployment, however many clusters it has. kubectl apply -k k8s/vault
# It has its own secrets, in files in this folder:
#   vault.secrets: Pim__Admin__Token, Pim__Regions__0__Azure__ContainerUri and the same for 1 and 2, with SAS tokens for read and list only,
#     Pim__Vault__Azure__ContainerUri, with a SAS token for read, list and create (or Pim__Vault__S3__...), the silos' Pim__Replication__RecordKeys__0,
#     and, to lock the vault, Pim__Vault__RecoveryKeys__0 and the gateways' Pim__Gateway__SyncTokenKey, which a full restore then recovers.
#   pruner.secrets: Pim__Vault__Azure__ContainerUri, with a SAS token that can also delete.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: orleanspim-vault
resources:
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
