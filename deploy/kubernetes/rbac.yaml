apiVersion: v1
kind: ServiceAccount
metadata:
  name: cusinart
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: cusinart
rules:
  - apiGroups: [apps]
    resources: [statefulsets/scale]
    resourceNames: [cusinart]
    verbs: [get, update]
  # Shows which pods are pending, so that they do not count towards a majority.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: cusinart
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: cusinart
subjects:
  - kind: ServiceAccount
    name: cusinart
