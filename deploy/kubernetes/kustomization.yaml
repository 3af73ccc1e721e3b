apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
# The namespace is also a part of the seeds in cluster.toml and of the certificates' hosts.
namespace: cusinart
resources:
  - nodes.yaml
  - rbac.yaml
configMapGenerator:
  - name: cusinart
    files:
      - cluster.toml
images:
  - name: cusinart
    newTag: 0.1.0-SNAPSHOT
