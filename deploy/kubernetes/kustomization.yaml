apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
# The namespace is also a part of the seeds in cluster.toml and of the certificates' hosts.
namespace: cusinart
resources:
  - nodes.yaml
  - rbac.yaml
configMapGenerator:
  # Kustomize appends a hash to this name wherever it occurs, also in the Role's resourceNames.
  # It must therefore differ from the name of the StatefulSet.
  - name: cusinart-config
    files:
      - cluster.toml
      - java.security
images:
  - name: cusinart
    newTag: 0.1.0-SNAPSHOT
