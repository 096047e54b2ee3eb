# Where your registry has the image: the one place for everything under k8s.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
images:
  - name: orleanspim/node
    newName: registry.example.com/orleanspim/node
    newTag: 0.3.0
