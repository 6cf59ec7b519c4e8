apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: tamada
rules:
  # The cluster configuration and state. Only `tamadactl remove` needs delete.
  - apiGroups: ['']
    resources: [configmaps]
    verbs: [create, get, list, watch, patch, delete]
  # The status and role that each member publishes.
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, watch, patch]
---
# Selects the primary by its label.
apiVersion: v1
kind: Service
metadata:
  name: demo
spec:
  selector: {application: tamada, cluster-name: demo, role: primary}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: demo
spec:
  template:
    spec:
      containers:
        - name: tamada
          env:
            - {name: PATRONI_KUBERNETES_USE_ENDPOINTS, value: 'false'}
