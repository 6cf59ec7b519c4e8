apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: demo-member
rules:
  # The cluster configuration and state. Only `tamadactl remove` needs delete.
  - apiGroups: ['']
    resources: [configmaps]
    verbs: [get, patch, delete]
    resourceNames: [demo-leader, demo-config, demo-sync, demo-failover]
  # Kubernetes cannot limit these verbs to names.
  - apiGroups: ['']
    resources: [configmaps]
    verbs: [create, list, watch]
  # The status and role that each member publishes. Add names for more than ten members.
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, patch]
    resourceNames: [demo-0, demo-1, demo-2, demo-3, demo-4, demo-5, demo-6, demo-7, demo-8, demo-9]
  - apiGroups: ['']
    resources: [pods]
    verbs: [list, watch]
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
