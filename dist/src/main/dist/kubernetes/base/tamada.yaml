# A cluster named `demo`: three members, their RBAC rules, and two Services for clients. Create the Secret
# demo-passwords with the keys superuser, replication and rest, then run:
#   kubectl apply -f tamada.yaml
# To rename the cluster: sed 's/demo/orders/g' tamada.yaml. This directory is also a kustomize base.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: demo-member
---
# The permissions that a member needs. It can change only the objects of its own cluster.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: demo-member
rules:
  # The cluster configuration and state, and the address of the primary. Only `tamadactl remove` needs delete.
  - apiGroups: ['']
    resources: [endpoints]
    verbs: [get, patch, delete]
    resourceNames: [demo, demo-config, demo-sync, demo-failover]
  # Kubernetes cannot limit these verbs to names.
  - apiGroups: ['']
    resources: [endpoints]
    verbs: [create, list, watch]
  # The status and role that each member publishes. Add names for more than ten members.
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, patch]
    resourceNames: [demo-0, demo-1, demo-2, demo-3, demo-4, demo-5, demo-6, demo-7, demo-8, demo-9]
  - apiGroups: ['']
    resources: [pods]
    verbs: [list, watch]
  # The headless Service demo-config, which helps to keep Kubernetes from deleting the Endpoints of that name.
  - apiGroups: ['']
    resources: [services]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: demo-member
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: demo-member
subjects:
  - kind: ServiceAccount
    name: demo-member
---
# The primary. The leader writes its address to the Endpoints of this Service.
apiVersion: v1
kind: Service
metadata:
  name: demo
  labels: {application: tamada, cluster-name: demo}
spec:
  ports:
    - {name: postgresql, port: 5432}
---
# The standbys, for read-only queries.
apiVersion: v1
kind: Service
metadata:
  name: demo-replicas
  labels: {application: tamada, cluster-name: demo}
spec:
  selector: {application: tamada, cluster-name: demo, role: replica}
  ports:
    - {name: postgresql, port: 5432}
---
# Gives each member a DNS name, such as demo-0.demo-members.
apiVersion: v1
kind: Service
metadata:
  name: demo-members
  labels: {application: tamada, cluster-name: demo}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {application: tamada, cluster-name: demo}
  ports:
    - {name: postgresql, port: 5432}
    - {name: rest, port: 8008}
---
# The settings that all members share. The rest comes from each pod's environment.
apiVersion: v1
kind: ConfigMap
metadata:
  name: demo-settings
  labels: {application: tamada, cluster-name: demo}
data:
  tamada.yml: |
    scope: demo
    restapi:
      listen: '*:8008'
      authentication: {username: tamada}
    kubernetes:
      labels: {application: tamada}
      use_endpoints: true
      ports: [{name: postgresql, port: 5432}]
    bootstrap:
      # Read only when the cluster is created. Afterwards, use tamadactl edit-config.
      dcs:
        # A failover loses no acknowledged commit.
        synchronous_mode: true
        # Keeps the primary writable during an outage of the Kubernetes API, if all members acknowledge it.
        failsafe_mode: true
        postgresql:
          use_pg_rewind: true
          pg_hba:
            - local all all peer
            - host replication replicator all scram-sha-256
            - host all all all scram-sha-256
      initdb: [{encoding: UTF8}]
    postgresql:
      listen: '*:5432'
      data_dir: /var/lib/postgresql/data/cluster
      pgpass: /tmp/pgpass
      authentication:
        superuser: {username: postgres}
        replication: {username: replicator}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: demo
  labels: {application: tamada, cluster-name: demo}
spec:
  serviceName: demo-members
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {application: tamada, cluster-name: demo}
  template:
    metadata:
      labels: {application: tamada, cluster-name: demo}
    spec:
      serviceAccountName: demo-member
      # Allows time to hand over leadership and shut down PostgreSQL cleanly.
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        # By default the kubelet makes every file group-writable at each start, which PostgreSQL refuses.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {application: tamada, cluster-name: demo}
      containers:
        - name: tamada
          # The image that dev/image in the source tree builds.
          image: localhost/tamada:latest
          imagePullPolicy: IfNotPresent
          args: [/etc/tamada/tamada.yml]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          # A minimum; raise it for your workload. A pod without requests is the first to be evicted, and gets
          # almost no CPU on a busy node.
          resources:
            requests: {cpu: 250m, memory: 512Mi}
          ports:
            - {name: postgresql, containerPort: 5432}
            - {name: rest, containerPort: 8008}
          env:
            # The member name must be the pod name.
            - {name: PATRONI_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: PATRONI_KUBERNETES_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            # An IPv6 address needs the brackets, and they are dropped from an IPv4 address.
            - {name: PATRONI_POSTGRESQL_CONNECT_ADDRESS, value: '[$(POD_IP)]:5432'}
            - {name: PATRONI_RESTAPI_CONNECT_ADDRESS, value: '[$(POD_IP)]:8008'}
            # The kubelet updates these files when the Secret changes, and a reload reads them again.
            - {name: PATRONI_SUPERUSER_PASSWORD_FILE, value: /etc/tamada-passwords/superuser}
            - {name: PATRONI_REPLICATION_PASSWORD_FILE, value: /etc/tamada-passwords/replication}
            - {name: PATRONI_RESTAPI_PASSWORD_FILE, value: /etc/tamada-passwords/rest}
          # Gives the agent five minutes to start on an overloaded node.
          startupProbe:
            tcpSocket: {port: rest}
            periodSeconds: 2
            failureThreshold: 150
          # Checks that the HA loop is running. It fails only if a restart would help, never because
          # PostgreSQL or the Kubernetes API is unreachable.
          livenessProbe:
            httpGet: {path: /liveness, port: rest}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Checks that PostgreSQL is running as the primary or as a replicating standby.
          readinessProbe:
            httpGet: {path: /readiness, port: rest}
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/postgresql/data}
            - {name: settings, mountPath: /etc/tamada}
            - {name: passwords, mountPath: /etc/tamada-passwords, readOnly: true}
      volumes:
        - name: settings
          configMap: {name: demo-settings}
        - name: passwords
          # Mode 0440: readable by the group in fsGroup.
          secret: {secretName: demo-passwords, defaultMode: 288}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: {application: tamada, cluster-name: demo}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 10Gi}}
---
# Nodes are drained one member at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: demo
  labels: {application: tamada, cluster-name: demo}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {application: tamada, cluster-name: demo}
